import type { ApiObject, Draft, LookupKey, ObjectList, ResourceType } from '@orrery/api/objects';
import type { Discovery } from './discovery.ts';

/**
 * Typed access to the API. Over the bus for our components, over HTTPS for everybody else; both make the same requests.
 * Failures are `ApiError` from `@orrery/api`, with the server's `Status`.
 */
export interface ApiClient {
  /** `undefined` where the object does not exist. */
  get<T extends ApiObject>(type: ResourceType<T>, key: LookupKey): Promise<T | undefined>;
  /** All objects, of all namespaces unless one is given. */
  list<T extends ApiObject>(type: ResourceType<T>, options?: ListOptions): Promise<ObjectList<T>>;
  /** A type from `defineKind` has a `draftType`, in which fields with a default may be left out. */
  create<T extends ApiObject, D = never>(
    type: ResourceType<T> & { readonly draftType?: D },
    object: Draft<T> | NoInfer<D>,
    options?: WriteOptions,
  ): Promise<T>;
  /** Replaces the object; the server refuses it with `Conflict` unless its resourceVersion is the newest. */
  update<T extends ApiObject>(type: ResourceType<T>, object: T, options?: WriteOptions): Promise<T>;
  /** As `update`, for the `status` subresource. */
  updateStatus<T extends ApiObject>(type: ResourceType<T>, object: T, options?: WriteOptions): Promise<T>;
  /** Sends a JSON, merge, strategic merge or apply patch, and returns the result. */
  patch<T extends ApiObject>(type: ResourceType<T>, key: LookupKey, patch: Patch, options?: PatchOptions): Promise<T>;
  /** Succeeds also where the object does not exist any more. */
  delete<T extends ApiObject>(type: ResourceType<T>, key: LookupKey, options?: DeleteOptions): Promise<void>;
  /** GET of a subresource: `scale`. Rejects with `NotFound` where the object does not exist. */
  getSubresource<T extends ApiObject, B extends object>(
    type: ResourceType<T>,
    key: LookupKey,
    subresource: string,
  ): Promise<B>;
  /** POST to a subresource: `binding`, `eviction`, `token`. */
  createSubresource<T extends ApiObject, B extends object>(
    type: ResourceType<T>,
    key: LookupKey,
    subresource: string,
    body: object,
  ): Promise<B>;
  /** PUT to a subresource that takes the object itself: `finalize`. */
  updateSubresource<T extends ApiObject>(type: ResourceType<T>, object: T, subresource: string): Promise<T>;
}

/** Which objects a list has. */
export interface ListOptions {
  /** Only objects in this namespace. Default: all. */
  readonly namespace?: string;
  /** As for kubectl: `app=web,tier!=db`. */
  readonly labelSelector?: string;
  /** As for kubectl: `spec.nodeName=node-1`. */
  readonly fieldSelector?: string;
  /** Objects in one answer; the list's `metadata.continue` leads to the next ones. Default: all. */
  readonly limit?: number;
  /** The previous page's `metadata.continue`. */
  readonly continue?: string;
  /** Only `metadata` of each object. */
  readonly metadataOnly?: boolean;
  /** Which series of a metric; only the custom metrics API knows it. */
  readonly metricLabelSelector?: string;
}

/** A client for resources that are known only at run time. `BusApiClient` and `HttpApiClient` are such. */
export interface DynamicClient extends ApiClient {
  /** Everything that is served now, by extension servers too. */
  discover(): Promise<Discovery>;
  /** Deletes the objects that `list` would find. */
  deleteCollection<T extends ApiObject>(
    type: ResourceType<T>,
    which: ListOptions,
    options?: DeleteOptions,
  ): Promise<void>;
}

/** Options of a create, update or patch. */
export interface WriteOptions {
  /** The writer's name in `managedFields`. Default: the client's. */
  readonly fieldManager?: string;
  /** What becomes of unknown fields. `Strict` refuses the request; `Warn`, the default, drops them with a process warning; `Ignore` drops them. */
  readonly fieldValidation?: 'Strict' | 'Warn' | 'Ignore';
  /** The server runs admission and validation, and returns the result without storing it. */
  readonly dryRun?: boolean;
}

/** Options of a patch. */
export interface PatchOptions extends WriteOptions {
  /** Patches this subresource, such as `status`. */
  readonly subresource?: string;
}

/** A patch with its format. */
export type Patch =
  | {
      /** `json` takes `operations`; the other formats take a `body`. */
      readonly type: 'json';
      readonly operations: readonly object[];
    }
  | { readonly type: 'merge'; readonly body: object }
  | { readonly type: 'strategic'; readonly body: object }
  /** Server-side apply, which needs a `fieldManager`. Kind, version and name are filled in; `force` takes fields over from other managers. */
  | { readonly type: 'apply'; readonly body: object; readonly force?: boolean };

/** Options of a deletion. */
export interface DeleteOptions {
  /** 0 deletes at once. Default: the object's own. */
  readonly gracePeriodSeconds?: number;
  /** What happens to its dependents. */
  readonly propagationPolicy?: 'Orphan' | 'Background' | 'Foreground';
  /** The deletion fails with a conflict unless the object has these. */
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
}
