import {
  ApiError,
  type ApiObject,
  alreadyExists,
  applyDefaults,
  conflict,
  copyJson,
  decodeObject,
  encodeObject,
  isSplicedForm,
  normalized,
  noteWrite,
  type ResourceInfo,
  resourceVersionSplice,
  spliceResourceVersion,
  storageKey,
  storedForm,
} from '@orrery/api';
import { awaited, type Task, taskPromise, type Work } from '@orrery/runtime';
import { CachedObject } from '../cache/cached-object.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { ObjectVersions } from '../custom-resources/object-versions.ts';
import { causedWrite, type WriteOrigin } from '../storage/caused-write.ts';
import type { KeyValueStore, LeaseId, StoredValue, WriteOutcome } from '../storage/key-value-store.ts';
import type { ObjectLeases } from '../storage/object-leases.ts';
import { LeaseNotFoundError } from '../storage/storage-errors.ts';
import type { MemoryLimit } from './memory-limit.ts';

/** An object as it stands, in the version of its address; `object` is the caller's own copy, but see `takesFrozen`. */
export interface CurrentObject {
  readonly object: ApiObject;
  readonly revision: number;
}

/** What a change of an object comes to. */
export type Change =
  { readonly kind: 'put'; readonly object: ApiObject } | { readonly kind: 'delete' } | { readonly kind: 'keep' };

export interface ChangeResult {
  /** The object after the change; where it was deleted, its last stored state, or what the update that let it go asked for. */
  readonly object: CachedObject;
  readonly outcome: 'created' | 'changed' | 'unchanged' | 'deleted';
  /** Of the write that removed the object. */
  readonly deletionRevision?: number | undefined;
}

export interface ObjectAddress {
  /** The stored version of the resource; of a custom resource the version that the caller speaks. */
  readonly stored: ResourceInfo;
  readonly namespace: string;
  readonly name: string;
}

/** Attempts of one change under contention, before the client is asked to try again. */
const attemptsMax = 50;
/** An update that adds less, such as a status or a deletion's timestamp, is never refused for lack of memory. */
const freeGrowthBytes = 4_096;

/** Objects in storage with optimistic concurrency: changes are functions of the current state and are repeated when it moved. */
export class ObjectStore {
  /** Creations of objects with a lease that are in flight, by key. */
  private readonly creating = new Map<string, Promise<WriteOutcome>>();

  constructor(
    private readonly store: KeyValueStore,
    private readonly cache: ObjectCache,
    private readonly leases: ObjectLeases,
    private readonly versions: ObjectVersions,
    private readonly memory: MemoryLimit,
    private readonly sharesObjects = false,
  ) {}

  /** The newest state, straight from storage. */
  async read(address: ObjectAddress): Promise<CachedObject | undefined> {
    const key = storageKey(address.stored, address.namespace, address.name);
    const { stored } = await this.store.get(key);
    return stored === undefined ? undefined : CachedObject.stored(stored);
  }

  *create(address: ObjectAddress, object: ApiObject, options: WriteOptions): Task<CachedObject> {
    const { stored, namespace, name } = address;
    const key = storageKey(stored, namespace, name);
    if (options.dryRun) {
      const { stored: existing } = yield* awaited(this.store.get(key));
      if (existing !== undefined) throw alreadyExists(stored, name, isTerminating(existing));
    }
    const converted = yield* awaited(this.versions.toWritten(stored, object));
    const value = encodeObject(converted);
    if (options.dryRun) {
      const { metadata } = converted;
      const echoed = metadata.resourceVersion
        ? Buffer.from(JSON.stringify({ ...storedForm(converted), metadata }))
        : value;
      return yield* awaited(this.versions.serveOne(stored, new CachedObject(key, 0, echoed)));
    }
    // Leaders and nodes must go on, or nothing could be deleted.
    if (stored.resource !== 'leases') this.memory.admit(value.length);
    if (this.sharesObjects) noteWrite(key, converted, value);
    const writing = this.withLease(options, (lease) =>
      causedWrite('create', key, options, (beside) => this.store.create(key, value, lease, beside, options.fence)),
    );
    const outcome = yield* options.ttlSeconds === undefined ? writing : this.tracked(key, taskPromise(writing));
    if (!outcome.succeeded) throw alreadyExists(stored, name, isTerminating(outcome.current));
    this.cache.noteWritten(outcome.revision);
    const created = CachedObject.written(key, outcome.revision, spliceResourceVersion(value, outcome.revision));
    return yield* awaited(this.versions.serveOne(stored, created));
  }

  /**
   * Applies `decide` to the current state until the result is written. The first try uses the cache, which may be behind: whatever `decide`
   * throws then is believed only after a second look at storage.
   */
  *change(
    address: ObjectAddress,
    options: WriteOptions,
    decide: (current: CurrentObject | undefined) => Work<Change>,
  ): Task<ChangeResult> {
    const { stored, namespace, name } = address;
    const key = storageKey(stored, namespace, name);
    let current = this.cache.of(stored).get(key);
    let certain = false;
    if (current === undefined) {
      if (this.creating.has(key)) yield* awaited(Promise.allSettled([this.creating.get(key)]));
      current = yield* awaited(this.read(address));
      certain = true;
    }
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      const decided = yield* this.tryDecide(stored, current, options, decide);
      if (!certain && (decided instanceof ApiError || decided.kind === 'keep')) {
        const live = yield* awaited(this.read(address));
        certain = true;
        const unmoved = live?.revision === current?.revision;
        current = live;
        if (!unmoved) continue;
      }
      if (decided instanceof ApiError) throw decided;
      const done = yield* this.write(key, current, decided, options, certain);
      if ('result' in done)
        return { ...done.result, object: yield* awaited(this.versions.serveOne(stored, done.result.object)) };
      current = done.moved === undefined ? undefined : CachedObject.stored(done.moved);
      certain = true;
    }
    throw conflict(stored, name);
  }

  /**
   * Makes changes of `key` wait for its creation. client-go patches a repeated Event without waiting for the response to its creation. A patch that
   * overtook the lease grant would get 404, and the client would record the series only after a backoff of 10 seconds.
   */
  private *tracked(key: string, creation: Promise<WriteOutcome>): Task<WriteOutcome> {
    if (this.creating.has(key)) return yield* awaited(creation);
    this.creating.set(key, creation);
    try {
      return yield* awaited(creation);
    } finally {
      this.creating.delete(key);
    }
  }

  /** A refusal is a result: it holds only for the state that it was made for. */
  private *tryDecide(
    stored: ResourceInfo,
    current: CachedObject | undefined,
    { takesFrozen, dryRun, isDeletion }: WriteOptions,
    decide: (current: CurrentObject | undefined) => Work<Change>,
  ): Task<Change | ApiError> {
    try {
      if (current && stored.custom && (dryRun || isDeletion))
        yield* awaited(this.versions.checkWebhook(stored, current));
      const served = current && (yield* awaited(this.versions.serveOne(stored, current)));
      if (served && !dryRun && stored.custom?.conversion.strategy === 'Webhook')
        yield* awaited(this.checkEncodable(stored, served));
      const change = yield* awaited(decide(served && currentOf(stored, served, takesFrozen)));
      return change.kind === 'put'
        ? { ...change, object: yield* awaited(this.versions.toWritten(stored, change.object, current)) }
        : change;
    } catch (error) {
      if (error instanceof ApiError) return error;
      throw error;
    }
  }

  /** Before any change, upstream converts its watch cache's copy to the storage version. It has no copy while another object is unreadable. */
  private async checkEncodable(stored: ResourceInfo, served: CachedObject): Promise<void> {
    try {
      await this.versions.toStorage(stored, served.object);
    } catch (error) {
      const all = async () => this.versions.serve(stored, this.cache.resource(stored.group, stored.resource).range(''));
      if (await all().catch(() => undefined)) throw error;
    }
  }

  private *write(
    key: string,
    current: CachedObject | undefined,
    change: Change,
    options: WriteOptions,
    certain: boolean,
  ): Task<{ result: ChangeResult } | { moved: StoredValue | undefined }> {
    if (change.kind === 'put') return yield* this.put(key, current, change.object, options, certain);
    if (current === undefined) throw new Error(`nothing stands at ${key} that could be kept or deleted`);
    if (change.kind === 'keep') return { result: { object: current, outcome: 'unchanged' } };
    if (options.dryRun) return { result: { object: current, outcome: 'deleted' } };
    const outcome = yield* awaited(
      causedWrite('delete', key, options, (beside) => this.store.delete(key, current.revision, beside, options.fence)),
    );
    if (!outcome.succeeded) return { moved: outcome.current };
    this.cache.noteWritten(outcome.revision);
    return { result: { object: current, outcome: 'deleted', deletionRevision: outcome.revision } };
  }

  private *put(
    key: string,
    current: CachedObject | undefined,
    object: ApiObject,
    options: WriteOptions,
    certain: boolean,
  ): Task<{ result: ChangeResult } | { moved: StoredValue | undefined }> {
    const value = encodeObject(object);
    const revision = current?.revision ?? 0;
    if (current !== undefined && !current.stale && isStoredAs(current, value)) {
      if (!certain) return { moved: (yield* awaited(this.store.get(key))).stored };
      return { result: { object: current, outcome: 'unchanged' } };
    }
    const outcome = current === undefined ? 'created' : 'changed';
    if (options.dryRun) {
      const bytes = revision === 0 ? value : spliceResourceVersion(value, revision);
      return { result: { object: new CachedObject(key, revision, bytes), outcome } };
    }
    const growth = value.length - (current?.size ?? 0);
    if (growth > freeGrowthBytes) this.memory.admit(growth);
    if (this.sharesObjects) noteWrite(key, object, value, current?.shared);
    const written = yield* this.withLease(options, (lease) =>
      causedWrite(revision === 0 ? 'create' : 'update', key, options, (beside) =>
        this.store.update(key, value, revision, lease, beside, options.fence),
      ),
    );
    if (!written.succeeded) return { moved: written.current };
    this.cache.noteWritten(written.revision);
    const bytes = spliceResourceVersion(value, written.revision);
    return { result: { object: CachedObject.written(key, written.revision, bytes), outcome } };
  }

  private *withLease(
    { ttlSeconds }: WriteOptions,
    write: (lease: LeaseId) => Promise<WriteOutcome>,
  ): Task<WriteOutcome> {
    if (ttlSeconds === undefined) return yield* awaited(write('0'));
    try {
      return yield* awaited(write(yield* awaited(this.leases.leaseFor(ttlSeconds))));
    } catch (error) {
      if (!(error instanceof LeaseNotFoundError)) throw error;
      this.leases.forget(ttlSeconds);
      return yield* awaited(write(yield* awaited(this.leases.leaseFor(ttlSeconds))));
    }
  }
}

export interface WriteOptions extends WriteOrigin {
  /** Do everything but write. */
  readonly dryRun: boolean;
  readonly isDeletion?: boolean;
  /** The change leaves the current object as it is, so that it need not be a copy. */
  readonly takesFrozen?: boolean;
  /** The object goes by itself about this long after its last write. */
  readonly ttlSeconds?: number;
}

/** Older releases stored immutable fields of these types without today's defaults. */
const defaultedLater: ReadonlySet<string> = new Set([
  'api.apps.v1.StatefulSet',
  'api.resource.v1.ResourceClaim',
  'api.storage.v1.VolumeAttachment',
]);

/** Older releases stored zero values that are the same as none: left in, they would count as changes. */
function currentOf(stored: ResourceInfo, current: CachedObject, takesFrozen = false): CurrentObject {
  const { typeName, release } = stored;
  const { revision, shared } = current;
  const needsDefaults = defaultedLater.has(typeName);
  const object =
    shared === undefined ? decodeObject(current.bytes) : takesFrozen && !needsDefaults ? shared : copyJson(shared);
  if (needsDefaults) applyDefaults(stored, object);
  return { object: typeName === '' ? object : normalized(typeName, object, release?.types), revision };
}

function isTerminating(stored: StoredValue | undefined): boolean {
  return stored !== undefined && CachedObject.stored(stored).object.metadata.deletionTimestamp !== undefined;
}

/** Most changes show in the length alone. */
function isStoredAs(current: CachedObject, value: Uint8Array): boolean {
  const added = resourceVersionSplice(value, current.revision)?.field.length ?? 0;
  return value.length + added === current.size && isSplicedForm(current.bytes, value, current.revision);
}
