import { type GroupVersionResource, ResourceTable } from '@orrery/api/objects';

/** What a path does not tell of a resource. The types that `defineKind` makes carry it themselves. */
export interface KindFacts {
  readonly kind: string;
  readonly namespaced: boolean;
  /** Objects are stored in another version, so only an API server can tell them in this one. */
  readonly converted?: boolean;
}

/** `undefined` for a custom resource that is known by its path alone. */
export function kindFactsOf(type: GroupVersionResource, table = ResourceTable.builtIn()): KindFacts | undefined {
  if ('kind' in type && 'namespaced' in type) return type as KindFacts;
  return table.find(type.group, type.version, type.resource);
}

/** A resource as kubectl and RBAC errors name it: `pods`, `deployments.apps`. */
export function resourceName({ group, resource }: GroupVersionResource): string {
  return group === '' ? resource : `${resource}.${group}`;
}
