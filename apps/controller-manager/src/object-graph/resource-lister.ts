import {
  type ApiObject,
  isNotFound,
  type KubernetesRelease,
  type ObjectList,
  resourceType,
  typedRelease,
} from '@orrery/api/objects';
import { type ApiClient, portableType } from '@orrery/client';
import { backoffDelay, forEachBounded, type Host, type Milliseconds, type Timer } from '@orrery/runtime';
import { type GraphResource, resourceKey } from './graph-resources.ts';
import { ResourceReader } from './resource-reader.ts';

/** Takes a list in; `deleted` are the uids that `noteDeleted` has named since the list was asked for. */
export type ListReceiver = (resource: GraphResource, list: ObjectList<ApiObject>, deleted: ReadonlySet<string>) => void;

/** Lists that are read at once: each may hold all objects of a resource. */
const listsMax = 16;
/** The first pause after a failure; each further one is twice as long. */
const retryDelayMin: Milliseconds = 1_000;
const retryDelayMax: Milliseconds = 60_000;

interface Listing {
  /** The objects have been listed since the last failure. */
  isKnown: boolean;
  failures: number;
  retry?: Timer;
}

/** Lists resources; what changes afterwards is told by the registry log. */
export class ResourceLister extends ResourceReader {
  private readonly listings = new Map<string, Listing>();
  private readonly deleted = new Set<string>();
  private running = 0;
  /** Surveys that have not ended. */
  private surveys = 0;
  private stopped = false;

  constructor(
    private readonly api: ApiClient,
    host: Host,
    private readonly release: KubernetesRelease,
    private readonly receive: ListReceiver,
  ) {
    super(host);
  }

  /** Some resource cannot be listed, or a survey runs, which may find objects that nobody has heard of. */
  get hasUnknown(): boolean {
    return this.surveys > 0 || [...this.listings.values()].some(({ isKnown }) => !isKnown);
  }

  isKnown(resource: Pick<GraphResource, 'group' | 'resource'>): boolean {
    return this.listings.get(resourceKey(resource))?.isKnown ?? false;
  }

  /** At once even after failures. */
  read(resource: GraphResource): void {
    this.listingOf(resource).retry?.cancel();
    void this.attempt(resource);
  }

  forget(resource: GraphResource): void {
    this.listings.get(resourceKey(resource))?.retry?.cancel();
    this.listings.delete(resourceKey(resource));
  }

  /** A list that nobody had to ask for. */
  take(resource: GraphResource, list: ObjectList<ApiObject>): void {
    this.listingOf(resource);
    this.receive(resource, list, this.deleted);
    this.becomesKnown(resource);
  }

  /** The object is gone, even if a list that is under way still has it. */
  noteDeleted(uid: string): void {
    if (this.running > 0) this.deleted.add(uid);
  }

  override async stop(): Promise<void> {
    this.stopped = true;
    for (const { retry } of this.listings.values()) retry?.cancel();
    await super.stop();
  }

  protected async readAll(resources: readonly GraphResource[]): Promise<void> {
    for (const resource of resources) this.listingOf(resource);
    this.surveys += 1;
    await forEachBounded(resources, listsMax, (resource) => this.attempt(resource));
    this.surveys -= 1;
  }

  private listingOf(resource: GraphResource): Listing {
    const key = resourceKey(resource);
    return this.listings.getOrInsertComputed(key, () => ({ isKnown: false, failures: 0 }));
  }

  /** Never rejects. */
  private async attempt(resource: GraphResource): Promise<void> {
    if (this.stopped) return;
    this.running += 1;
    try {
      const list = await this.listServed(resource);
      if (this.stopped) return;
      if (list !== undefined) this.receive(resource, list, this.deleted);
      this.becomesKnown(resource);
    } catch (error) {
      if (!this.stopped) this.retryLater(resource, error);
    } finally {
      this.running -= 1;
      if (this.running === 0) this.deleted.clear();
    }
  }

  private becomesKnown(resource: GraphResource): void {
    const listing = this.listings.get(resourceKey(resource));
    if (listing === undefined) return;
    const wasKnown = listing.isKnown;
    listing.isKnown = true;
    listing.failures = 0;
    if (!wasKnown) this.tellKnown(resource);
  }

  private retryLater(resource: GraphResource, error: unknown): void {
    const listing = this.listings.get(resourceKey(resource));
    const { group, version } = resource;
    const fields = { group, version, resource: resource.resource, error };
    this.host.logger.warn('resource cannot be listed, trying again', fields);
    if (listing === undefined) return;
    const delay = backoffDelay({ initialMs: retryDelayMin, maxMs: retryDelayMax }, listing.failures);
    listing.isKnown = false;
    listing.failures += 1;
    listing.retry?.cancel();
    listing.retry = this.host.timers.after(delay, () => void this.attempt(resource));
  }

  /** `undefined` where the API server does not serve the resource, as is usual for those that are not stable yet. */
  private async listServed({ group, version, resource }: GraphResource): Promise<ObjectList<ApiObject> | undefined> {
    const stored = resourceType<ApiObject>(group, version, resource);
    try {
      // That release prefers the storage versions, so trying others would only cost requests.
      const type = this.release === typedRelease ? stored : portableType(stored);
      return await this.api.list(type, { metadataOnly: true });
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }
}
