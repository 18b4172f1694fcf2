import { type GroupVersionResource, type KindFacts, ResourceTable } from '@orrery/api/objects';

export type { KindFacts };

/** `undefined` for a custom resource that is known by its path alone. */
export function kindFactsOf(type: GroupVersionResource, table = ResourceTable.ofAnyVersion()): KindFacts | undefined {
  if ('kind' in type && 'namespaced' in type) return type as KindFacts;
  return table.find(type.group, type.version, type.resource);
}

/** A resource as kubectl and RBAC errors name it: `pods`, `deployments.apps`. */
export function resourceName({ group, resource }: GroupVersionResource): string {
  return group === '' ? resource : `${resource}.${group}`;
}
