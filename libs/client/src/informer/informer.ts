import type { ApiObject, LookupKey, ResourceType } from '@orrery/api/objects';
import type { Subscription } from '@orrery/bus';
import type { LogFields } from '@orrery/runtime';
import type { ChangeSelection } from '../change-feed/change-feed.ts';

/** Reads from an informer's cache. All its readers get the same objects, and see a change to one until its next version arrives. */
export interface Lister<T extends ApiObject> {
  /** The cached object, or `undefined`. */
  get(key: LookupKey): T | undefined;
  /** In no particular order. */
  list(namespace?: string): T[];
  /** Objects under `value` in an index that was declared when the informer was made. */
  byIndex(index: string, value: string): T[];
  /** Objects whose controlling owner has this uid. */
  ownedBy(owner: ApiObject): T[];
}

/** `previous` is undefined for an object that is new here, `current` for one that is gone. */
export type ChangeHandler<T extends ApiObject> = (change: { previous: T | undefined; current: T | undefined }) => void;

/** Keeps a cache of one resource by listing it once and following its changes from there; lists again when these have expired. */
export interface Informer<T extends ApiObject> {
  /** The resource that it caches. */
  readonly type: ResourceType<T>;
  /** Reads the cache. */
  readonly lister: Lister<T>;
  /** Handlers are called in the order of changes, after the cache holds the change. Existing objects are reported as new. */
  onChange(handler: ChangeHandler<T>): Subscription;
  /** Resolves when the first list is in the cache and has been reported. */
  synced(): Promise<void>;
  /** Why the cache is not filled, or does not follow; `undefined` when it does. */
  readonly problem: string | undefined;
  /** The revision of the last list. Objects that came and went between two lists have caused no change. */
  readonly listedAt?: number;
  /** Returns a test of whether the cache has been filled from a list that was requested after this call. */
  relistedSinceNow?(): () => boolean;
  /** Resolves when the cache has seen this resourceVersion: read-your-writes. Rejects with `AbortedError`. */
  caughtUp(resourceVersion: string, signal?: AbortSignal): Promise<void>;
  /** The informer to which a write of this object is reported: this one, a part of it, or none if the object is outside its selection. */
  receiverOf?(written: T): Informer<T> | undefined;
}

/** Which objects an informer caches. */
export interface InformerOptions<T extends ApiObject> extends ChangeSelection {
  /** Values under which an object is found, by index name. */
  readonly indexes?: Readonly<Record<string, (object: T) => string[]>>;
}

/** One informer for each resource and set of options, shared by all who ask for it in this process. */
export interface Informers {
  /** The shared informer of a resource and options, created on first use. */
  for<T extends ApiObject>(type: ResourceType<T>, options?: InformerOptions<T>): Informer<T>;
  /** Starts those that are not running yet; resolves when all have synced. */
  start(): Promise<void>;
  /** Makes `start` and `synced` wait until the caches hold every change up to this resourceVersion, as those of a new leader must. */
  refresh?(resourceVersion: string): void;
  /** Stops all of them. */
  stop(): Promise<void>;
  /** Why one of the caches is not filled, or does not follow; `undefined` when all do. For a service's `health()`. */
  readonly problem: string | undefined;
}

/** Adds to the log line of an informer that fails: who needs the resource, and what can be done. */
export type FailureExplainer = (type: ResourceType<ApiObject>, error: unknown) => LogFields;
