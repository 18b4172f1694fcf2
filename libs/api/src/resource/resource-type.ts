import type { ObjectMeta } from '../generated/kinds.ts';

/** What every object of the API has. */
export interface ApiObject {
  /** Group and version: `batch/v1`. */
  apiVersion: string;
  /** As in a manifest: `Deployment`. */
  kind: string;
  /** Name, namespace, labels and what the API server sets. */
  metadata: ObjectMeta;
}

/** The plural path of a resource in one version: `/apis/<group>/<version>/…/<resource>`. The core group is `''`. */
export interface GroupVersionResource {
  /** The API group; empty for the core group. */
  readonly group: string;
  /** Without the group: `v1`. */
  readonly version: string;
  /** The plural, as in a URL: `deployments`. */
  readonly resource: string;
}

/**
 * Names a resource in code and carries the type of its objects: `api.get(Pod, key)` is a `Pod`. Tokens of the built-in kinds are
 * generated; `resourceType` makes one for a custom resource.
 */
export interface ResourceType<T extends ApiObject> extends GroupVersionResource {
  /** Never set; only carries the type. */
  readonly objectType?: T;
}

/** What a path does not tell of a resource. The types that `defineKind` and `orrery types` make carry it themselves. */
export interface KindFacts {
  /** As in a manifest: `Deployment`. */
  readonly kind: string;
  /** False for a cluster-scoped kind. */
  readonly namespaced: boolean;
  /** Objects are stored in another version, so only an API server can tell them in this one. */
  readonly converted?: boolean;
}

/** The token of a resource, built-in or custom; `resource` is its plural in lower case. Without `facts`, clients find the kind by discovery. */
export function resourceType<T extends ApiObject>(
  group: string,
  version: string,
  resource: string,
  facts?: KindFacts,
): ResourceType<T> {
  return { group, version, resource, ...facts };
}

/** Namespace and name of an object; cluster-scoped objects have the namespace `''`. */
export interface ObjectKey {
  /** Empty for a cluster-scoped object. */
  readonly namespace: string;
  /** The object's `metadata.name`. */
  readonly name: string;
}

/** What requests and caches take as a key: also `metadata.namespace` as it is, which is `undefined` for cluster-scoped objects. */
export interface LookupKey {
  /** Empty or `undefined` for a cluster-scoped object. */
  readonly namespace: string | undefined;
  /** The object's `metadata.name`. */
  readonly name: string;
}

/** The key of an object. */
export function keyOf(object: ApiObject): ObjectKey {
  return { namespace: object.metadata.namespace ?? '', name: object.metadata.name };
}

/** `namespace/name`, or `name` for cluster-scoped objects: for maps, work queues and logs. */
export function keyText(key: LookupKey): string {
  return key.namespace ? `${key.namespace}/${key.name}` : key.name;
}

/** An object as a client sends it to be created: the server fills in the rest. */
export type Draft<T extends ApiObject> = Omit<T, 'apiVersion' | 'kind' | 'metadata' | 'status'> & {
  /** Default: that of the resource type. */
  apiVersion?: string;
  /** Default: that of the resource type. */
  kind?: string;
  /** Needs `name` or `generateName`. */
  metadata: Partial<ObjectMeta>;
  /** Most kinds ignore it on creation. */
  status?: unknown;
};

/** An object within another one, as a StatefulSet's claim templates: it is not stored by itself, so it has no uid or resourceVersion. */
export type Embedded<T extends ApiObject> = Omit<T, 'apiVersion' | 'kind' | 'metadata' | 'status'> & {
  /** May be left out. */
  apiVersion?: string;
  /** May be left out. */
  kind?: string;
  /** Needs only a name. */
  metadata: Partial<ObjectMeta> & { name: string };
  /** May be left out. */
  status?: T extends { status?: infer Status } ? Status : never;
};

/** A list as the API serves it. */
export interface ObjectList<T extends ApiObject> {
  /** Group and version: `batch/v1`. */
  apiVersion: string;
  /** The kind of the list: `PodList`. */
  kind: string;
  /** The list's revision, and `continue` if more pages follow. */
  metadata: { resourceVersion: string; continue?: string; remainingItemCount?: number };
  /** The objects of this page. */
  items: T[];
}
