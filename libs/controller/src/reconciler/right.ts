import type { GroupVersionResource } from '@orrery/api/objects';

/** An RBAC verb. */
export type Verb = 'get' | 'list' | 'watch' | 'create' | 'update' | 'patch' | 'delete' | 'deletecollection';

/** Something that a reconciler or webhook may ask of the API. */
export interface Right {
  /** The API group; empty for the core group. */
  readonly group: string;
  /** With its subresource: `pods/eviction`. */
  readonly resource: string;
  /** What it allows. */
  readonly verbs: readonly Verb[];
  /** Set for a cluster-scoped custom resource, which no Role can grant. */
  readonly isClusterScoped?: true;
}

/** An entry of `rights`: `may('get', Secret)`, `may('create', Pod, 'eviction')`. */
export function may(verbs: Verb | readonly Verb[], type: GroupVersionResource, subresource?: string): Right {
  const resource = subresource === undefined ? type.resource : `${type.resource}/${subresource}`;
  const isClusterScoped = 'namespaced' in type && type.namespaced === false;
  return { group: type.group, resource, verbs: [verbs].flat(), ...(isClusterScoped && { isClusterScoped }) };
}
