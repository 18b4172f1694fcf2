import type { ObjectMeta } from '../generated/kinds.ts';

/** What every object of the API has. */
export interface ApiObject {
  apiVersion: string;
  kind: string;
  metadata: ObjectMeta;
}

/** The plural path of a resource in one version: `/apis/<group>/<version>/…/<resource>`. The core group is `''`. */
export interface GroupVersionResource {
  readonly group: string;
  readonly version: string;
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
  readonly kind: string;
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
  readonly namespace: string;
  readonly name: string;
}

/** What requests and caches take as a key: also `metadata.namespace` as it is, which is `undefined` for cluster-scoped objects. */
export interface LookupKey {
  readonly namespace: string | undefined;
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
  apiVersion?: string;
  kind?: string;
  metadata: Partial<ObjectMeta>;
  status?: unknown;
};

/** An object within another one, as a StatefulSet's claim templates: it is not stored by itself, so it has no uid or resourceVersion. */
export type Embedded<T extends ApiObject> = Omit<T, 'apiVersion' | 'kind' | 'metadata' | 'status'> & {
  apiVersion?: string;
  kind?: string;
  metadata: Partial<ObjectMeta> & { name: string };
  status?: T extends { status?: infer Status } ? Status : never;
};

/** A list as the API serves it. */
export interface ObjectList<T extends ApiObject> {
  apiVersion: string;
  kind: string;
  metadata: { resourceVersion: string; continue?: string; remainingItemCount?: number };
  items: T[];
}
