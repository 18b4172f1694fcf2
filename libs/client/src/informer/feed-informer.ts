import { type ApiObject, isNotFound, keyOf, type ObjectKey, type ResourceType } from '@orrery/api/objects';
import type { Subscription } from '@orrery/bus';
import {
  AbortedError,
  Backoff,
  errorMessage,
  forEachOf,
  type Host,
  ignoreAbort,
  type Logger,
  type Milliseconds,
  recoveryTimers,
  runTask,
} from '@orrery/runtime';
import { ApiUnreachableError } from '../api/api-transport.ts';
import { withTrigger } from '../cause/current-trigger.ts';
import { revisionOf } from '../cause/write-cause.ts';
import { type ChangeFeed, FeedExpiredError } from '../change-feed/change-feed.ts';
import type { ChangeHandler, FailureExplainer, Informer, InformerOptions } from './informer.ts';
import { ObjectCache } from './object-cache.ts';
import { selectionMatcher } from './selected-type.ts';

const retryBackoff = { initialMs: 20, maxMs: 2000 };
/** Where each attempt lists everything, because only following fails; as upstream's reflector. */
const relistBackoff = { initialMs: 20, maxMs: 30_000 };
/** Following works when it lasts this long: a feed may have nothing to tell. */
const quietTime: Milliseconds = 5_000;
/** One watch may end at once because its server stops. */
const emptyEndsMax = 5;
/** `refresh` lists again if the feed has not received the revision after so many polls. */
const refreshPolls = { count: 30, intervalMs: 10 };

interface Failure {
  readonly in: 'listing' | 'following';
  readonly message: string;
}

interface Waiter {
  readonly revision: number;
  readonly resolve: () => void;
}

/** The informer over any change feed. */
export class FeedInformer<T extends ApiObject> implements Informer<T> {
  readonly lister = new ObjectCache<T>();
  listedAt = 0;
  private readonly handlers = new Set<ChangeHandler<T>>();
  private readonly waiters = new Set<Waiter>();
  private readonly stopping = new AbortController();
  private readonly logger: Logger;
  private readonly firstSync = withResolvers();
  private ready = this.firstSync.promise;
  private hasSynced = false;
  private listsRequested = 0;
  /** The number of the request whose list is in the cache. */
  private lastList = 0;
  private failure: Failure | undefined;
  /** How often in a row the feed has ended before it was seen to work. */
  private emptyEnds = 0;
  private selects: ((object: T) => boolean) | undefined;
  /** The cache holds every change up to this revision. */
  private revision = 0;
  private running: Promise<void> | undefined;
  /** Aborting it ends the feed, and the informer lists again. */
  private following = new AbortController();
  private listed: PromiseWithResolvers<void> | undefined;
  /** What a new handler is told, until the cache changes: dozens of controllers add theirs in a row. */
  private replay: { readonly object: T; readonly revision: number }[] | undefined;

  constructor(
    readonly type: ResourceType<T>,
    private readonly options: InformerOptions<T>,
    private readonly feed: ChangeFeed<T>,
    private readonly host: Host,
    private readonly explain?: FailureExplainer,
  ) {
    this.logger = host.logger.child({ resource: type.resource, group: type.group });
    this.addIndexes(options);
  }

  addIndexes(options: InformerOptions<T>): void {
    for (const [name, values] of Object.entries(options.indexes ?? {})) this.lister.addIndex(name, values);
  }

  onChange(handler: ChangeHandler<T>): Subscription {
    this.handlers.add(handler);
    if (this.hasSynced) {
      this.replay ??= this.lister.list().map((object) => ({ object, revision: revisionOf(object) }));
      for (const { object, revision } of this.replay) this.call(handler, undefined, object, revision);
    }
    return {
      stop: async () => {
        this.handlers.delete(handler);
      },
    };
  }

  synced(): Promise<void> {
    return this.ready;
  }

  get problem(): string | undefined {
    const { resource } = this.type;
    if (this.failure !== undefined) return `${resource} cannot be followed: ${this.failure.message}`;
    return this.hasSynced ? undefined : `${resource} have not been listed yet`;
  }

  caughtUp(resourceVersion: string, signal?: AbortSignal): Promise<void> {
    const revision = Number(resourceVersion);
    if (this.revision >= revision) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const end = () => {
        this.waiters.delete(waiter);
        signal?.removeEventListener('abort', abort);
        this.stopping.signal.removeEventListener('abort', abort);
      };
      const abort = () => {
        end();
        reject(new AbortedError(`waiting for revision ${resourceVersion} of ${this.type.resource}`));
      };
      const waiter: Waiter = {
        revision,
        resolve: () => {
          end();
          resolve();
        },
      };
      this.waiters.add(waiter);
      signal?.addEventListener('abort', abort);
      this.stopping.signal.addEventListener('abort', abort);
      if (signal?.aborted === true || this.stopping.signal.aborted) abort();
    });
  }

  /** Makes `synced` wait until the cache has every change up to a revision, which need not be a change of this resource. */
  refresh(revision: number): void {
    if (this.running === undefined) return;
    this.ready = this.reach(revision);
    this.ready.catch(ignoreAbort);
  }

  private async reach(revision: number): Promise<void> {
    await this.firstSync.promise;
    for (let poll = 0; poll < refreshPolls.count; poll++) {
      if (this.revision >= revision) return;
      const received = this.feed.receivedRevision;
      if (received === undefined) break;
      // What the process has received reaches the cache within this turn of the event loop.
      await recoveryTimers(this.host).sleep(received < revision ? refreshPolls.intervalMs : 0, this.stopping.signal);
      if (received >= revision) return;
    }
    const hasListed = this.relistedSinceNow();
    while (!hasListed()) {
      if (this.stopping.signal.aborted) throw new AbortedError(`a list of ${this.type.resource}`);
      this.listed ??= Promise.withResolvers();
      this.following.abort();
      await this.listed.promise;
    }
  }

  relistedSinceNow(): () => boolean {
    const { listsRequested } = this;
    return () => this.lastList > listsRequested;
  }

  receiverOf(written: T): Informer<T> | undefined {
    if (this.lister.get(keyOf(written)) !== undefined) return this;
    this.selects ??= selectionMatcher(this.type, this.options);
    return this.selects(written) ? this : undefined;
  }

  start(): Promise<void> {
    this.running ??= this.run();
    return this.synced();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    this.following.abort();
    this.listed?.resolve();
    this.firstSync.reject(new AbortedError(`the first list of ${this.type.resource}`));
    await this.running;
  }

  private async run(): Promise<void> {
    const { signal } = this.stopping;
    const retries = new Backoff(retryBackoff, this.host.random);
    const relists = new Backoff(relistBackoff, this.host.random);
    let isListed = false;
    while (!signal.aborted) {
      try {
        isListed &&= !this.following.signal.aborted;
        if (!isListed) {
          this.following = new AbortController();
          await this.relist();
        }
        isListed = true;
        let hasWorked = false;
        await this.follow(this.following.signal, () => {
          hasWorked = true;
          this.emptyEnds = 0;
          this.noteSuccess();
          retries.reset();
          relists.reset();
        });
        if (this.following.signal.aborted) continue;
        if (!hasWorked && ++this.emptyEnds >= emptyEndsMax)
          this.noteFailure('following', new Error('each watch ends at once, without an event'));
      } catch (error) {
        if (isListed && this.following.signal.aborted) continue;
        if (signal.aborted) return;
        const failedIn = isListed ? 'following' : 'listing';
        // Only where the server has not been reached is the rest of the history certainly still to be had there.
        isListed &&= error instanceof ApiUnreachableError;
        if (error instanceof FeedExpiredError) this.logger.warn('changes have expired, listing again', { error });
        else this.noteFailure(failedIn, error);
      }
      const isInVain = this.failure?.in === 'following' && (!isListed || this.emptyEnds >= emptyEndsMax);
      await recoveryTimers(this.host)
        .sleep((isInVain ? relists : retries).next(), signal)
        .catch(ignoreAbort);
    }
  }

  /** One line for a failure, however often it is met. */
  private noteFailure(failedIn: Failure['in'], error: unknown): void {
    const message = errorMessage(error);
    if (message !== this.failure?.message) {
      // A kind that has existed is no mistake of the caller's: its CRD was deleted.
      const explanation = this.hasSynced && isNotFound(error) ? {} : this.explain?.(this.type, error);
      this.logger.warn('informer failed, trying again', { ...explanation, error });
    }
    this.failure = { in: failedIn, message };
  }

  private noteSuccess(): void {
    if (this.failure !== undefined) this.logger.info('informer works again');
    this.failure = undefined;
  }

  private async relist(): Promise<void> {
    this.listsRequested += 1;
    const list = await this.feed.list(this.stopping.signal);
    if (this.stopping.signal.aborted) return;
    const gone = new Map(this.lister.list().map((object) => [object.metadata.uid, keyOf(object)]));
    for (const object of list.items) gone.delete(object.metadata.uid);
    for (const key of gone.values()) this.forget(key);
    for (const object of list.items) this.store(object);
    const revision = Number(list.metadata.resourceVersion);
    // A cluster that was restored from a backup begins again at an earlier one.
    this.revision = Math.min(this.revision, revision);
    this.listedAt = revision;
    this.lastList = this.listsRequested;
    this.advance(revision);
    this.listed?.resolve();
    this.listed = undefined;
    if (this.failure?.in === 'listing') this.noteSuccess();
    if (this.hasSynced) return;
    this.hasSynced = true;
    this.firstSync.resolve();
  }

  /** Until the feed ends; `onWork` is called when it works. */
  private async follow(signal: AbortSignal, onWork: () => void): Promise<void> {
    const quiet = (this.failure ? recoveryTimers(this.host) : this.host.timers).after(quietTime, onWork);
    let changeCount = 0;
    try {
      await runTask(
        forEachOf(this.feed.follow(String(this.revision), signal), (change) => {
          if (signal.aborted) return 'stop';
          // The server has accepted the watch, which may still end at once.
          if (changeCount++ === 0 && change.kind === 'bookmark' && Number(change.resourceVersion) === this.revision)
            return this.emptyEnds < emptyEndsMax ? this.noteSuccess() : undefined;
          if (change.kind === 'present') this.store(change.object);
          else if (change.kind === 'gone') this.forget(change.key, Number(change.resourceVersion));
          this.advance(Number(change.resourceVersion));
          return onWork();
        }),
      );
    } finally {
      quiet.cancel();
    }
  }

  private store(object: T): void {
    const cached = this.lister.get(keyOf(object));
    if (cached?.metadata.resourceVersion === object.metadata.resourceVersion) return;
    if (cached !== undefined && cached.metadata.uid !== object.metadata.uid) this.forget(keyOf(object));
    this.replay = undefined;
    const previous = this.lister.put(object);
    for (const handler of this.handlers) this.call(handler, previous, object);
  }

  private forget(key: ObjectKey, revision = 0): void {
    const previous = this.lister.remove(key);
    if (previous === undefined) return;
    this.replay = undefined;
    for (const handler of this.handlers) this.call(handler, previous, undefined, revision);
  }

  private call(
    handler: ChangeHandler<T>,
    previous: T | undefined,
    current: T | undefined,
    revision = revisionOf(current),
  ): void {
    try {
      withTrigger(revision, () => handler({ previous, current }));
    } catch (error) {
      this.logger.error('change handler failed', { error });
    }
  }

  private advance(revision: number): void {
    if (revision <= this.revision) return;
    this.revision = revision;
    for (const waiter of this.waiters) if (waiter.revision <= revision) waiter.resolve();
  }
}

function withResolvers(): { promise: Promise<void>; resolve: () => void; reject: (error: Error) => void } {
  const resolvers = Promise.withResolvers<void>();
  resolvers.promise.catch(ignoreAbort);
  return resolvers;
}
