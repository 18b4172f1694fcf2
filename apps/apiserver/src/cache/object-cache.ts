import {
  type ApiObject,
  areWritesShared,
  CustomResourceDefinition,
  deepEqual,
  forgetWrites,
  type ResourceInfo,
  spliceResourceVersion,
  storageKeyOf,
  storagePrefix,
} from '@orrery/api';
import { type Bus, type Log, LogExpiredError, openRegistryLog, type Subjects } from '@orrery/bus';
import { type RegistryEvent, readRegistryEvent } from '@orrery/client';
import { registryv1 } from '@orrery/proto';
import { REGISTRY_PREFIX } from '@orrery/registry-log';
import { Backoff, errorMessage, forEachOf, type Host, runTask, sleepOrStop, type Timer } from '@orrery/runtime';
import type { KeyValueStore } from '../storage/key-value-store.ts';
import { RevisionCompactedError, StorageUnavailableError, ValueTooLargeError } from '../storage/storage-errors.ts';
import { CachedObject } from './cached-object.ts';
import { ResourceCache, untrimmedMax } from './resource-cache.ts';
import { RevisionWaiters } from './revision-waiters.ts';

/** Objects fetched at once while filling. Halved when an answer would be too large for the bus. */
const pageMax = 500;
/** How long a read waits for the cache to catch up: upstream's limit. */
export const freshnessTimeoutMs = 3_000;
const restartBackoff = { initialMs: 200, maxMs: 2_000 };
/** Events are kept for watches at least this long, and at most twice as long, as in storage. */
const historyIntervalMs = 5 * 60_000;

/**
 * Every object of the cluster as of one revision, kept up to date from the registry log. Reads of one revision see all resources
 * at that revision.
 */
export class ObjectCache {
  /** How often it has started over. */
  fillCount = 0;
  /** By group, `''` for core, then by resource. */
  private readonly resources = new Map<string, Map<string, ResourceCache>>();
  private readonly waiters: RevisionWaiters;
  private readonly stopping = new AbortController();
  private readonly untrimmed = new Array<CachedObject | undefined>(untrimmedMax);
  private startRevision = 0;
  private filledOnce = false;
  private failure: string | undefined;
  /** The newest revision of storage that a read has waited for in vain. */
  private missedRevision = 0;
  private writtenRevision = 0;
  private pendingRevision: Promise<number> | undefined;
  private nextRevision: Promise<number> | undefined;
  private historyExpiry: Timer | undefined;
  private following: Promise<void> | undefined;

  constructor(
    private readonly store: KeyValueStore,
    private readonly bus: Bus,
    private readonly subjects: Subjects,
    private readonly host: Host,
  ) {
    this.waiters = new RevisionWaiters(host.timers);
  }

  /** The revision that the cache shows now. */
  get revision(): number {
    return this.waiters.current;
  }

  get filled(): boolean {
    return this.filledOnce;
  }

  /** Why the cache cannot serve reads: it is not filled, or lags by more than reads wait. */
  get problem(): string | undefined {
    if (this.failure !== undefined) return `the cache cannot be filled: ${this.failure}`;
    if (!this.filledOnce) return 'the cache is not filled yet';
    const lag = this.missedRevision - this.revision;
    return lag > 0 ? `the cache is behind storage by ${lag} revisions` : undefined;
  }

  /** Resolves when the cache is filled; it follows the log from then on. */
  async start(): Promise<void> {
    const log = await openRegistryLog(this.bus, this.subjects);
    await this.fill();
    this.following = this.followForever(log);
    if (!this.stopping.signal.aborted) this.expireHistories();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    this.historyExpiry?.cancel();
    this.waiters.stop();
    for (const { part } of this.parts()) part.reset(this.revision);
    await this.following;
    forgetWrites();
  }

  /** The part of the cache for a stored resource; `group` is `''` for core. */
  resource(group: string, resource: string): ResourceCache {
    const ofGroup = this.resources.get(group) ?? new Map<string, ResourceCache>();
    const known = ofGroup.get(resource);
    if (known !== undefined) return known;
    const part = new ResourceCache(this.startRevision);
    this.resources.set(group, ofGroup.set(resource, part));
    return part;
  }

  /** The part that holds the objects of a row, whichever group serves them. */
  of({ storage }: ResourceInfo): ResourceCache {
    return this.resource(storage.group, storage.resource);
  }

  /** The stored objects of a row, in all namespaces unless one is given. */
  list<T extends ApiObject = ApiObject>(info: ResourceInfo, namespace?: string): T[] {
    const range = this.of(info).range(storagePrefix(info, namespace));
    return range.map(({ object }) => object as T);
  }

  /** All parts that there are; `group` is `''` for core. */
  parts(): { readonly group: string; readonly resource: string; readonly part: ResourceCache }[] {
    return [...this.resources].flatMap(([group, ofGroup]) =>
      [...ofGroup].map(([resource, part]) => ({ group, resource, part })),
    );
  }

  /** Is the cache at `revision` or later, at the latest in three seconds? */
  waitFor(revision: number): Promise<boolean> {
    return this.waiters.wait(revision, freshnessTimeoutMs);
  }

  /** Notes the revision of a write by this server. */
  noteWritten(revision: number): void {
    this.writtenRevision = Math.max(this.writtenRevision, revision);
  }

  /** As `waitFor`, for the writes of this server. `undefined` if the cache has them. */
  waitForWrites(): Promise<boolean> | undefined {
    return this.writtenRevision > this.revision ? this.waitFor(this.writtenRevision) : undefined;
  }

  /** Waits until the cache shows every write that was acknowledged before the call. */
  async waitUntilFresh(): Promise<boolean> {
    const revision = await this.sharedCurrentRevision();
    const isFresh = await this.waitFor(revision);
    if (!isFresh) this.missedRevision = revision;
    return isFresh;
  }

  /**
   * One question to storage at a time, for all who come before it is sent. It is sent when the last one has been answered and all requests that have
   * arrived have been read.
   */
  sharedCurrentRevision(): Promise<number> {
    this.nextRevision ??= this.askSoon();
    return this.nextRevision;
  }

  private async askSoon(): Promise<number> {
    await this.pendingRevision?.catch(() => undefined);
    await new Promise<void>((resolve) => this.host.timers.soon(resolve));
    this.pendingRevision = this.nextRevision;
    this.nextRevision = undefined;
    return this.store.currentRevision();
  }

  /** Otherwise a resource would keep its last thousands of objects, deleted ones too, for as long as it stays quiet. */
  private expireHistories(): void {
    let due = this.revision;
    this.historyExpiry = this.host.timers.every(historyIntervalMs, () => {
      for (const { part } of this.parts()) part.expireHistory(due);
      due = this.revision;
      for (const object of this.untrimmed) object?.trim();
      this.untrimmed.fill(undefined);
      forgetWrites();
    });
  }

  /** Loads the newest state from the store. Without `start`, the cache then stays as it is. */
  async fill(): Promise<void> {
    for (;;) {
      try {
        const { revision, items } = await this.readAll();
        this.replaceAll(revision, items);
        return;
      } catch (error) {
        // Storage may start later than we do, or be without a leader for a while.
        const passing = error instanceof RevisionCompactedError || error instanceof StorageUnavailableError;
        if (!passing || this.stopping.signal.aborted) throw error;
        this.noteFailure(error);
      }
    }
  }

  /** One line for a failure, however often it is met. */
  private noteFailure(error: unknown): void {
    const failure = errorMessage(error);
    if (failure !== this.failure) this.host.logger.warn('waiting for storage to fill the cache', { error });
    this.failure = failure;
  }

  private async readAll(): Promise<{ revision: number; items: CachedObject[] }> {
    const items: CachedObject[] = [];
    let revision: number | undefined;
    let from = REGISTRY_PREFIX;
    let limit = pageMax;
    for (;;) {
      try {
        const page = await this.store.page({ prefix: REGISTRY_PREFIX, from, limit, revision });
        revision ??= page.revision;
        // At once, so that the page's buffer can be freed.
        for (const { key, value, modRevision } of page.items)
          items.push(new CachedObject(key, modRevision, spliceResourceVersion(value, modRevision)));
        const last = page.items[page.items.length - 1];
        if (!page.more || last === undefined) return { revision, items };
        from = `${last.key}\0`;
      } catch (error) {
        if (!(error instanceof ValueTooLargeError) || limit === 1) throw error;
        limit = Math.ceil(limit / 2);
      }
    }
  }

  private replaceAll(revision: number, items: readonly CachedObject[]): void {
    this.fillCount += 1;
    this.startRevision = revision;
    for (const { part } of this.parts()) part.reset(revision);
    for (const item of items) this.partOf(item.key).load(item);
    this.filledOnce = true;
    this.failure = undefined;
    this.missedRevision = 0;
    this.waiters.advance(revision);
  }

  private async followForever(log: Log): Promise<void> {
    const { signal } = this.stopping;
    const backoff = new Backoff(restartBackoff, this.host.random);
    while (!signal.aborted) {
      let problem: unknown;
      try {
        await runTask(
          forEachOf(log.follow({ after: this.revision, signal }), (entry) => {
            this.apply(readRegistryEvent(entry.data, areWritesShared() ? entry.position : undefined), entry.position);
            backoff.reset();
          }),
        );
      } catch (error) {
        problem = error;
      }
      if (signal.aborted) return;
      this.host.logger.warn('registry log interrupted', { error: problem, revision: this.revision });
      await this.recover(problem);
      await sleepOrStop(this.host.timers, backoff.next(), signal);
    }
  }

  /** Whatever went wrong, a fresh fill is right; a log that merely broke off or ended is followed from where we stand. */
  private async recover(problem: unknown): Promise<void> {
    try {
      if (problem instanceof LogExpiredError) await this.fill();
    } catch (cause) {
      if (!this.stopping.signal.aborted) this.host.logger.error('cache could not be filled', { error: cause });
    }
  }

  private apply({ event, written }: RegistryEvent, revision: number): void {
    if (event.cause?.trace) this.host.spans?.noteWrite(revision, event.cause.trace);
    const type = eventType(event.type);
    if (type !== undefined) {
      const part = this.resource(event.group, event.resource);
      const key = storageKeyOf(event);
      // All versions of an object use one string.
      const object = new CachedObject(part.get(key)?.key ?? key, revision, event.object, false, written);
      this.trimSoon(object);
      const redefined = event.group === CustomResourceDefinition.group && part.get(key);
      part.apply(type, object);
      if (redefined) this.endStaleWatches(redefined, type === 'DELETED' ? undefined : object, revision);
    }
    this.waiters.advance(revision);
  }

  /** Their clients must list again, to get the objects in the CRD's new schema. */
  private endStaleWatches(previous: CachedObject, current: CachedObject | undefined, revision: number): void {
    const { spec, status } = previous.object as CustomResourceDefinition;
    const next = current?.object as CustomResourceDefinition | undefined;
    if (!deepEqual([spec, status?.acceptedNames], [next?.spec, next?.status?.acceptedNames]))
      this.resource(spec.group, spec.names.plural).cutOff(revision);
  }

  /** Watches and the writer's next GET want the bytes of a new version, which a shared object would have to print again. */
  private trimSoon(object: CachedObject): void {
    const slot = object.revision % untrimmedMax;
    this.untrimmed[slot]?.trim();
    this.untrimmed[slot] = object.shared && object;
    if (object.shared === undefined) object.trim();
  }

  /** The part that a storage key belongs to: `<group>/<resource>` stands behind the prefix. */
  private partOf(key: string): ResourceCache {
    const [group = '', resource = ''] = key.slice(REGISTRY_PREFIX.length).split('/', 2);
    return this.resource(group === 'core' ? '' : group, resource);
  }
}

function eventType(type: registryv1.Event_Type): 'ADDED' | 'MODIFIED' | 'DELETED' | undefined {
  switch (type) {
    case registryv1.Event_Type.TYPE_ADDED:
      return 'ADDED';
    case registryv1.Event_Type.TYPE_MODIFIED:
      return 'MODIFIED';
    case registryv1.Event_Type.TYPE_DELETED:
      return 'DELETED';
    default:
      return undefined;
  }
}
