import type { ApiObject, ObjectKey, ObjectList } from '@orrery/api/objects';

/** One step of a resource's history. After it, everything up to `resourceVersion` is known. */
export type ObjectChange<T extends ApiObject> =
  | { readonly kind: 'present'; readonly object: T; readonly resourceVersion: string }
  /** Deleted, or no longer selected. */
  | { readonly kind: 'gone'; readonly key: ObjectKey; readonly resourceVersion: string }
  /** Nothing has changed. */
  | { readonly kind: 'bookmark'; readonly resourceVersion: string };

/** What of a resource is followed. */
export interface ChangeSelection {
  /** As for kubectl: `spec.nodeName=node-1`. */
  readonly fieldSelector?: string;
  /** As for kubectl: `app=web,tier!=db`. The API server applies it, so on the bus it needs the permission to watch. */
  readonly labelSelector?: string;
  /** Only `metadata` of each object. On the bus it also needs the permission to watch. */
  readonly metadataOnly?: boolean;
  /** Only objects in this namespace. Default: all. */
  readonly namespace?: string;
  /** Events outside `namespace` are not even sent, so `caughtUp` can wait only for writes within it. Default false. */
  readonly skipsOtherNamespaces?: boolean;
  /** Only events with this route (pods: the node's name); goes with a `fieldSelector` that selects the same objects. */
  readonly route?: string;
  /** Only events of objects with this name, so that the others are not even sent; goes with such a `fieldSelector` too. */
  readonly objectName?: string;
}

/**
 * How an informer learns what a resource's objects are: the registry log over the bus (`RegistryFeed`), or an API server's list and watch over HTTPS
 * (`WatchFeed`), which any Kubernetes has. Both pass one contract.
 */
export interface ChangeFeed<T extends ApiObject> {
  /** The selected objects as of the list's resourceVersion. */
  list(signal: AbortSignal): Promise<ObjectList<T>>;
  /**
   * The changes behind `resourceVersion`, in order, none left out. Ends when `signal` aborts, and may end earlier: go on behind the last resourceVersion.
   * Throws `FeedExpiredError` where that is not possible.
   */
  follow(resourceVersion: string, signal: AbortSignal): AsyncIterable<ObjectChange<T>>;
  /** While `follow` runs: this process has received every change up to this revision. `undefined` where the feed cannot know that. */
  readonly receivedRevision?: number | undefined;
}

/** The changes behind the resourceVersion cannot be told, or not any more: list again. */
export class FeedExpiredError extends Error {
  override readonly name = 'FeedExpiredError';
  constructor(
    readonly resourceVersion: string,
    options?: ErrorOptions,
  ) {
    super(`what follows resource version ${resourceVersion} is not known`, options);
  }
}
