import {
  ApiError,
  type ApiObject,
  alreadyExists,
  conflict,
  decodeObject,
  encodeObject,
  normalized,
  type ResourceInfo,
  resourceVersionSplice,
  spliceResourceVersion,
  storageKey,
} from '@orrery/api';
import { CachedObject } from '../cache/cached-object.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { ObjectVersions } from '../custom-resources/object-versions.ts';
import { causedWrite, type WriteOrigin } from '../storage/caused-write.ts';
import type { KeyValueStore, LeaseId, StoredValue, WriteOutcome } from '../storage/key-value-store.ts';
import type { ObjectLeases } from '../storage/object-leases.ts';
import { LeaseNotFoundError } from '../storage/storage-errors.ts';

/** An object as it stands, in the version of its address; `object` is the caller's own copy. */
export interface CurrentObject {
  readonly object: ApiObject;
  readonly revision: number;
}

/** What a change of an object comes to. */
export type Change =
  | { readonly kind: 'put'; readonly object: ApiObject }
  | { readonly kind: 'delete' }
  | { readonly kind: 'keep' };

export interface ChangeResult {
  /** The object after the change; where it was deleted, its last stored state, or what the update that let it go asked for. */
  readonly object: CachedObject;
  readonly outcome: 'created' | 'changed' | 'unchanged' | 'deleted';
}

export interface ObjectAddress {
  /** The stored version of the resource; of a custom resource the version that the caller speaks. */
  readonly stored: ResourceInfo;
  readonly namespace: string;
  readonly name: string;
}

/** Attempts of one change under contention, before the client is asked to try again. */
const attemptsMax = 50;

/** Objects in storage with optimistic concurrency: changes are functions of the current state and are repeated when it moved. */
export class ObjectStore {
  /** Creations of objects with a lease that are in flight, by key. */
  private readonly creating = new Map<string, Promise<WriteOutcome>>();

  constructor(
    private readonly store: KeyValueStore,
    private readonly cache: ObjectCache,
    private readonly leases: ObjectLeases,
    private readonly versions: ObjectVersions,
  ) {}

  /** The newest state, straight from storage. */
  async read(address: ObjectAddress): Promise<CachedObject | undefined> {
    const key = storageKey(address.stored, address.namespace, address.name);
    const { stored } = await this.store.get(key);
    return stored === undefined ? undefined : cachedOf(stored);
  }

  async create(address: ObjectAddress, object: ApiObject, options: WriteOptions): Promise<CachedObject> {
    const { stored, namespace, name } = address;
    const key = storageKey(stored, namespace, name);
    const value = encodeObject(await this.versions.toStorage(stored, object));
    if (options.dryRun) {
      const { stored: existing } = await this.store.get(key);
      if (existing !== undefined) throw alreadyExists(stored, name);
      return this.versions.serveOne(stored, new CachedObject(key, 0, value));
    }
    const writing = this.withLease(options, (lease) =>
      causedWrite('create', key, options, (beside) => this.store.create(key, value, lease, beside)),
    );
    const outcome = await (options.ttlSeconds === undefined ? writing : this.tracked(key, writing));
    if (!outcome.succeeded) throw alreadyExists(stored, name);
    const created = new CachedObject(key, outcome.revision, spliceResourceVersion(value, outcome.revision));
    return this.versions.serveOne(stored, created);
  }

  /**
   * Applies `decide` to the current state until the result is written. The first try uses the cache, which may be behind: whatever `decide`
   * throws then is believed only after a second look at storage.
   */
  async change(
    address: ObjectAddress,
    options: WriteOptions,
    decide: (current: CurrentObject | undefined) => Change | Promise<Change>,
  ): Promise<ChangeResult> {
    const { stored, namespace, name } = address;
    const key = storageKey(stored, namespace, name);
    let current = this.cache.resource(stored.storage.group, stored.storage.resource).get(key);
    let certain = false;
    if (current === undefined) {
      if (this.creating.has(key)) await Promise.allSettled([this.creating.get(key)]);
      current = await this.read(address);
      certain = true;
    }
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      const decided = await this.tryDecide(stored, current, decide);
      if (!certain && (decided instanceof ApiError || decided.kind === 'keep')) {
        const live = await this.read(address);
        certain = true;
        const unmoved = live?.revision === current?.revision;
        current = live;
        if (!unmoved) continue;
      }
      if (decided instanceof ApiError) throw decided;
      const done = await this.write(key, current, decided, options, certain);
      if ('result' in done) return { ...done.result, object: await this.versions.serveOne(stored, done.result.object) };
      current = done.moved === undefined ? undefined : cachedOf(done.moved);
      certain = true;
    }
    throw conflict(stored, name);
  }

  /**
   * Makes changes of `key` wait for its creation. client-go patches a repeated Event without waiting for the response to its creation. A patch that
   * overtook the lease grant would get 404, and the client would record the series only after a backoff of 10 seconds.
   */
  private async tracked(key: string, creation: Promise<WriteOutcome>): Promise<WriteOutcome> {
    if (this.creating.has(key)) return creation;
    this.creating.set(key, creation);
    try {
      return await creation;
    } finally {
      this.creating.delete(key);
    }
  }

  /** A refusal is a result: it holds only for the state that it was made for. */
  private async tryDecide(
    stored: ResourceInfo,
    current: CachedObject | undefined,
    decide: (current: CurrentObject | undefined) => Change | Promise<Change>,
  ): Promise<Change | ApiError> {
    try {
      const served = current && (await this.versions.serveOne(stored, current));
      const change = await decide(served && currentOf(stored, served));
      return change.kind === 'put'
        ? { ...change, object: await this.versions.toStorage(stored, change.object) }
        : change;
    } catch (error) {
      if (error instanceof ApiError) return error;
      throw error;
    }
  }

  private async write(
    key: string,
    current: CachedObject | undefined,
    change: Change,
    options: WriteOptions,
    certain: boolean,
  ): Promise<{ result: ChangeResult } | { moved: StoredValue | undefined }> {
    if (change.kind === 'put') return this.put(key, current, change.object, options, certain);
    if (current === undefined) throw new Error(`nothing stands at ${key} that could be kept or deleted`);
    if (change.kind === 'keep') return { result: { object: current, outcome: 'unchanged' } };
    if (options.dryRun) return { result: { object: current, outcome: 'deleted' } };
    const outcome = await causedWrite('delete', key, options, (beside) =>
      this.store.delete(key, current.revision, beside),
    );
    if (!outcome.succeeded) return { moved: outcome.current };
    return { result: { object: current, outcome: 'deleted' } };
  }

  private async put(
    key: string,
    current: CachedObject | undefined,
    object: ApiObject,
    options: WriteOptions,
    certain: boolean,
  ): Promise<{ result: ChangeResult } | { moved: StoredValue | undefined }> {
    const value = encodeObject(object);
    const revision = current?.revision ?? 0;
    if (current !== undefined && !current.stale && isServedAs(value, current)) {
      if (!certain) return { moved: (await this.store.get(key)).stored };
      return { result: { object: current, outcome: 'unchanged' } };
    }
    const outcome = current === undefined ? 'created' : 'changed';
    if (options.dryRun) {
      const bytes = revision === 0 ? value : spliceResourceVersion(value, revision);
      return { result: { object: new CachedObject(key, revision, bytes), outcome } };
    }
    const written = await this.withLease(options, (lease) =>
      causedWrite(revision === 0 ? 'create' : 'update', key, options, (beside) =>
        this.store.update(key, value, revision, lease, beside),
      ),
    );
    if (!written.succeeded) return { moved: written.current };
    const bytes = spliceResourceVersion(value, written.revision);
    return { result: { object: new CachedObject(key, written.revision, bytes), outcome } };
  }

  private async withLease(
    { ttlSeconds }: WriteOptions,
    write: (lease: LeaseId) => Promise<WriteOutcome>,
  ): Promise<WriteOutcome> {
    if (ttlSeconds === undefined) return write('0');
    try {
      return await write(await this.leases.leaseFor(ttlSeconds));
    } catch (error) {
      if (!(error instanceof LeaseNotFoundError)) throw error;
      this.leases.forget(ttlSeconds);
      return write(await this.leases.leaseFor(ttlSeconds));
    }
  }
}

export interface WriteOptions extends WriteOrigin {
  /** Do everything but write. */
  readonly dryRun: boolean;
  /** The object goes by itself about this long after its last write. */
  readonly ttlSeconds?: number;
}

/** Older releases stored zero values that are the same as none: left in, they would count as changes. */
function currentOf({ typeName }: ResourceInfo, { bytes, revision }: CachedObject): CurrentObject {
  const object = decodeObject(bytes);
  return { object: typeName === '' ? object : normalized(typeName, object), revision };
}

function cachedOf({ key, value, modRevision, stale }: StoredValue): CachedObject {
  return new CachedObject(key, modRevision, spliceResourceVersion(value, modRevision), stale);
}

/** Is the current object stored as `value`? Most changes show in the length alone. */
function isServedAs(value: Uint8Array, { bytes, revision }: CachedObject): boolean {
  const added = resourceVersionSplice(value, revision)?.field.length ?? 0;
  return value.length + added === bytes.length && Buffer.compare(spliceResourceVersion(value, revision), bytes) === 0;
}
