import type { ApiObject, ObjectKey, ObjectList } from '@orrery/api/objects';
import {
  type ApiWatcher,
  type ChangeFeed,
  FeedInformer,
  type ObjectChange,
  portableType,
  WatchFeed,
} from '@orrery/client';
import type { Host } from '@orrery/runtime';
import { type GraphResource, resourceKey } from './graph-resources.ts';
import { ResourceReader } from './resource-reader.ts';

/** `current` is undefined for an object that is gone. */
export type ResourceListener = (
  resource: GraphResource,
  change: { readonly previous: ApiObject | undefined; readonly current: ApiObject | undefined },
) => void;

interface Followed {
  readonly resource: GraphResource;
  readonly informer: FeedInformer<ApiObject>;
  readonly synced: Promise<void>;
  isKnown: boolean;
}

/** Follows resources by an informer each, as upstream does: all of a cluster that has no registry log, and those that the log tells only encrypted. */
export class ResourceInformers extends ResourceReader {
  private readonly followed = new Map<string, Followed>();

  constructor(
    private readonly api: ApiWatcher,
    host: Host,
    private readonly changed: ResourceListener,
  ) {
    super(host);
  }

  get hasUnknown(): boolean {
    return [...this.followed.values()].some(({ informer }) => informer.problem !== undefined);
  }

  /** Is the resource followed, or about to be? */
  follows(resource: Pick<GraphResource, 'group' | 'resource'>): boolean {
    return this.followed.has(resourceKey(resource));
  }

  /** Is the object there, as far as its informer knows? */
  has(resource: Pick<GraphResource, 'group' | 'resource'>, key: ObjectKey, uid: string): boolean {
    return this.followed.get(resourceKey(resource))?.informer.lister.get(key)?.metadata.uid === uid;
  }

  isKnown(resource: Pick<GraphResource, 'group' | 'resource'>): boolean {
    return this.followed.get(resourceKey(resource))?.isKnown ?? false;
  }

  /** Does nothing where the resource is followed in this version. */
  read(resource: GraphResource): void {
    if (this.followed.get(resourceKey(resource))?.resource.version === resource.version) return;
    this.forget(resource);
    const type = portableType(resource);
    const feed = new MetadataFeed(new WatchFeed(type, {}, this.api, this.host.random));
    const informer = new FeedInformer(type, {}, feed, this.host);
    informer.onChange((change) => this.changed(resource, change));
    const followed: Followed = { resource, informer, synced: informer.start(), isKnown: false };
    this.followed.set(resourceKey(resource), followed);
    followed.synced.then(
      () => {
        followed.isKnown = true;
        this.tellKnown(resource);
      },
      // It was stopped before.
      () => undefined,
    );
  }

  forget(resource: GraphResource): void {
    void this.followed.get(resourceKey(resource))?.informer.stop();
    this.followed.delete(resourceKey(resource));
  }

  override async stop(): Promise<void> {
    await super.stop();
    await Promise.all([...this.followed.values()].map(({ informer }) => informer.stop()));
  }

  protected async readAll(resources: readonly GraphResource[]): Promise<void> {
    for (const resource of resources) this.read(resource);
    await Promise.allSettled([...this.followed.values()].map(({ synced }) => synced));
  }
}

/** Leaves all but the metadata of objects out, so that memory does not hold a second copy of the cluster. */
class MetadataFeed implements ChangeFeed<ApiObject> {
  constructor(private readonly whole: ChangeFeed<ApiObject>) {}

  async list(signal: AbortSignal): Promise<ObjectList<ApiObject>> {
    const list = await this.whole.list(signal);
    return { ...list, items: list.items.map(metadataOf) };
  }

  async *follow(resourceVersion: string, signal: AbortSignal): AsyncIterable<ObjectChange<ApiObject>> {
    for await (const change of this.whole.follow(resourceVersion, signal)) {
      yield change.kind === 'present' ? { ...change, object: metadataOf(change.object) } : change;
    }
  }
}

function metadataOf({ apiVersion, kind, metadata }: ApiObject): ApiObject {
  return { apiVersion, kind, metadata };
}
