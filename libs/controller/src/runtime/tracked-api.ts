import {
  type ApiObject,
  type Draft,
  keyOf,
  type ObjectKey,
  type ObjectList,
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

/** Finds the informer that caches a resource, if one does. */
export type InformerFinder = (type: ResourceType<ApiObject>) => Informer<ApiObject> | undefined;

/** An API client that remembers its writes until the caches have seen them. */
export class TrackedApi implements ApiClient {
  private readonly writes: {
    readonly informer: Informer<ApiObject>;
    readonly key: ObjectKey;
    readonly resourceVersion: string;
  }[] = [];
  private readonly deletions: {
    readonly informer: Informer<ApiObject>;
    readonly key: ObjectKey;
    readonly uid: string;
  }[] = [];
  private isRevoked = false;
  /** Writes that were answered: a run that makes some is not stuck. */
  writeCount = 0;

  constructor(
    private readonly client: ApiClient,
    private readonly informerOf: InformerFinder,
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
    if (current === undefined) return this.deletions.some(({ uid }) => uid === previous?.metadata.uid);
    return this.writes.some(({ resourceVersion }) => resourceVersion === current.metadata.resourceVersion);
  }

  /** Is there something written that the caches may not hold yet? */
  get hasWritten(): boolean {
    return this.writes.length > 0 || this.deletions.length > 0;
  }

  /** After `seen`: a cache has listed since a write, and lacks the object. If that was new, its deletion has caused no change. */
  get hasUnseenDeletion(): boolean {
    return this.writes.some(({ informer, key, resourceVersion }) => {
      const revision = Number(resourceVersion);
      return revision > 0 && revision <= (informer.listedAt ?? 0) && informer.lister.get(key) === undefined;
    });
  }

  /** Resolves when the caches hold everything written so far; rejects with `AbortedError`. */
  async seen(signal: AbortSignal): Promise<void> {
    for (const { informer, resourceVersion } of this.writes) await informer.caughtUp(resourceVersion, signal);
    for (const { informer, key, uid } of this.deletions) await deletionSeen(informer, key, uid, signal);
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
    const informer = this.informerOf(type);
    const uid = informer?.lister.get(key)?.metadata.uid;
    await this.api.delete(type, key, options);
    this.writeCount += 1;
    if (informer !== undefined && uid !== undefined) this.deletions.push({ informer, key, uid });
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
    return this.api.createSubresource(type, key, subresource, body);
  }

  updateSubresource<T extends ApiObject>(type: ResourceType<T>, object: T, subresource: string): Promise<T> {
    return this.write(type, (api) => api.updateSubresource(type, object, subresource));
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
    const informer = this.informerOf(type);
    const resourceVersion = written.metadata?.resourceVersion;
    if (informer !== undefined && resourceVersion !== undefined)
      this.writes.push({ informer, key: keyOf(written), resourceVersion });
    return written;
  }
}

/** The cache shows that the object is gone, replaced, or on its way out. */
function deletionSeen(informer: Informer<ApiObject>, key: ObjectKey, uid: string, signal: AbortSignal): Promise<void> {
  const isSeen = () => {
    const cached = informer.lister.get(key);
    return cached?.metadata.uid !== uid || cached.metadata.deletionTimestamp !== undefined;
  };
  if (isSeen() || signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = () => {
      signal.removeEventListener('abort', end);
      void subscription.stop();
      resolve();
    };
    const subscription = informer.onChange(({ current }) => {
      if (current === undefined || current.metadata.uid === uid) if (isSeen()) eventLoop.queueMicrotask(end);
    });
    signal.addEventListener('abort', end);
  });
}
