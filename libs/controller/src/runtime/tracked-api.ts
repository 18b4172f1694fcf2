import {
  type ApiObject,
  type Draft,
  keyOf,
  type ObjectKey,
  type ObjectList,
  type Pod,
  type ResourceType,
} from '@orrery/api/objects';
import type {
  ApiClient,
  DeleteOptions,
  Informer,
  ListOptions,
  Patch,
  PatchOptions,
  WriteOptions,
} from '@orrery/client';
import { AbortedError, eventLoop } from '@orrery/runtime';
import type { Change } from '../problems/write-circles.ts';

/** Finds the informers that cache a resource. */
export type InformerFinder = (type: ResourceType<ApiObject>) => readonly Informer<ApiObject>[];

/** A write whose response has no resourceVersion, with the object as it was cached before. */
interface Effect {
  readonly informer: Informer<ApiObject>;
  readonly key: ObjectKey;
  readonly before: ApiObject;
  readonly kind: 'deletion' | 'binding';
}

/** An API client that remembers its writes until the caches have seen them. */
export class TrackedApi implements ApiClient {
  private readonly writes: {
    readonly informer: Informer<ApiObject>;
    readonly key: ObjectKey;
    readonly resourceVersion: string;
  }[] = [];
  private readonly effects: Effect[] = [];
  /** By cache: whether it has listed since the last write to it. That ends a wait even if a restore has undone the write. */
  private readonly relisted = new Map<Informer<ApiObject>, (() => boolean) | undefined>();
  private isRevoked = false;
  /** Writes that were answered: a run that makes some is not stuck. */
  writeCount = 0;

  constructor(
    private readonly client: ApiClient,
    private readonly informersOf: InformerFinder,
  ) {}

  /** Refuses all further requests: a run that was given up must not write beside its successor. */
  revoke(): void {
    this.isRevoked = true;
  }

  private get api(): ApiClient {
    if (this.isRevoked) throw new AbortedError('the run');
    return this.client;
  }

  /** Is this change of a cache the echo of one of its writes? */
  caused({ previous, current }: Change): boolean {
    if (current === undefined) return this.effects.some(({ before }) => before.metadata.uid === previous?.metadata.uid);
    return this.writes.some(({ resourceVersion }) => resourceVersion === current.metadata.resourceVersion);
  }

  /** Is there something written that the caches may not hold yet? */
  get hasWritten(): boolean {
    return this.writes.length > 0 || this.effects.length > 0;
  }

  /** After `seen`: a cache has listed since a write, and lacks the object. If that was new, its deletion has caused no change. */
  get hasUnseenDeletion(): boolean {
    return this.writes.some(({ informer, key, resourceVersion }) => {
      const revision = Number(resourceVersion);
      return revision > 0 && revision <= (informer.listedAt ?? 0) && informer.lister.get(key) === undefined;
    });
  }

  /** Resolves when each cache holds everything written so far, or had listed anew before this call; rejects with `AbortedError`. */
  async seen(signal: AbortSignal): Promise<void> {
    for (const { informer, resourceVersion } of this.writes)
      if (!this.relisted.get(informer)?.()) await informer.caughtUp(resourceVersion, signal);
    for (const effect of this.effects) if (!this.relisted.get(effect.informer)?.()) await effectSeen(effect, signal);
  }

  get<T extends ApiObject>(type: ResourceType<T>, key: ObjectKey): Promise<T | undefined> {
    return this.api.get(type, key);
  }

  list<T extends ApiObject>(type: ResourceType<T>, options?: ListOptions): Promise<ObjectList<T>> {
    return this.api.list(type, options);
  }

  create<T extends ApiObject>(type: ResourceType<T>, object: Draft<T>, options?: WriteOptions): Promise<T> {
    return this.write(type, (api) => api.create(type, object, options));
  }

  update<T extends ApiObject>(type: ResourceType<T>, object: T, options?: WriteOptions): Promise<T> {
    return this.write(type, (api) => api.update(type, object, options));
  }

  updateStatus<T extends ApiObject>(type: ResourceType<T>, object: T, options?: WriteOptions): Promise<T> {
    return this.write(type, (api) => api.updateStatus(type, object, options));
  }

  patch<T extends ApiObject>(type: ResourceType<T>, key: ObjectKey, patch: Patch, options?: PatchOptions): Promise<T> {
    return this.write(type, (api) => api.patch(type, key, patch, options));
  }

  async delete<T extends ApiObject>(type: ResourceType<T>, key: ObjectKey, options?: DeleteOptions): Promise<void> {
    const effects = this.effectsOf('deletion', type, key);
    await this.api.delete(type, key, options);
    this.expect(effects);
  }

  getSubresource<T extends ApiObject, B extends object>(
    type: ResourceType<T>,
    key: ObjectKey,
    subresource: string,
  ): Promise<B> {
    return this.api.getSubresource(type, key, subresource);
  }

  createSubresource<T extends ApiObject, B extends object>(
    type: ResourceType<T>,
    key: ObjectKey,
    subresource: string,
    body: object,
  ): Promise<B> {
    const kind = effectOfSubresource(subresource, body);
    const effects = kind === undefined ? [] : this.effectsOf(kind, type, key);
    return this.api.createSubresource<T, B>(type, key, subresource, body).then((response) => {
      this.expect(effects);
      return response;
    });
  }

  updateSubresource<T extends ApiObject>(type: ResourceType<T>, object: T, subresource: string): Promise<T> {
    return this.write(type, (api) => api.updateSubresource(type, object, subresource));
  }

  private effectsOf(kind: Effect['kind'], type: ResourceType<ApiObject>, key: ObjectKey): Effect[] {
    return this.informersOf(type).flatMap((informer) => {
      const before = informer.lister.get(key);
      return before === undefined ? [] : [{ informer: informer.receiverOf?.(before) ?? informer, key, before, kind }];
    });
  }

  private expect(effects: readonly Effect[]): void {
    this.writeCount += 1;
    this.effects.push(...effects);
    for (const { informer } of effects) this.relisted.set(informer, informer.relistedSinceNow?.());
  }

  private write<T extends ApiObject>(type: ResourceType<T>, send: (api: ApiClient) => Promise<T>): Promise<T> {
    try {
      return send(this.api).then((written) => this.track(type, written));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  private track<T extends ApiObject>(type: ResourceType<T>, written: T): T {
    this.writeCount += 1;
    const resourceVersion = written.metadata?.resourceVersion;
    // An aggregated API may have versions that are no revisions.
    if (!(Number(resourceVersion) > 0)) return written;
    for (const cache of this.informersOf(type)) {
      const informer = cache.receiverOf?.(written);
      if (informer === undefined) continue;
      this.writes.push({ informer, key: keyOf(written), resourceVersion });
      this.relisted.set(informer, informer.relistedSinceNow?.());
    }
    return written;
  }
}

/** The other subresources that take a POST, such as `token`, change no object. */
function effectOfSubresource(subresource: string, body: object): Effect['kind'] | undefined {
  if (subresource === 'binding') return 'binding';
  const { deleteOptions } = body as { deleteOptions?: { dryRun?: readonly string[] } };
  return subresource === 'eviction' && !deleteOptions?.dryRun?.length ? 'deletion' : undefined;
}

/** The cache shows that the object is gone or replaced, or else that it is on its way out, or bound. */
function effectSeen({ informer, key, before, kind }: Effect, signal: AbortSignal): Promise<void> {
  const { uid } = before.metadata;
  const isSeen = () => {
    const cached = informer.lister.get(key);
    if (cached?.metadata.uid !== uid) return true;
    return Boolean(kind === 'deletion' ? cached.metadata.deletionTimestamp : (cached as Pod).spec?.nodeName);
  };
  if (isSeen()) return Promise.resolve();
  return new Promise((resolve, reject) => {
    const end = () => {
      signal.removeEventListener('abort', end);
      void subscription.stop();
      if (signal.aborted) reject(new AbortedError(`waiting for a ${kind}`));
      else resolve();
    };
    const subscription = informer.onChange(({ current }) => {
      if (current === undefined || current.metadata.uid === uid) if (isSeen()) eventLoop.queueMicrotask(end);
    });
    signal.addEventListener('abort', end);
    if (signal.aborted) end();
  });
}
