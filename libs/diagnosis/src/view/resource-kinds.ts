import { CustomResourceDefinition, qualifiedResource, ResourceTable } from '@orrery/api/objects';
import type { ObjectRef } from '@orrery/history';
import type { ObjectId } from '../model/object-id.ts';
import type { ClusterView } from './cluster-view.ts';

type GroupResource = Pick<ObjectRef, 'group' | 'resource'>;

export function builtInKindOf({ group, resource }: GroupResource): string | undefined {
  return ResourceTable.ofAnyVersion()
    .all()
    .find((row) => row.group === group && row.resource === resource)?.kind;
}

/** Without its CRD, the resource stands in for the kind. */
export function idOfRef(view: ClusterView, ref: ObjectRef): ObjectId {
  const { group, resource, namespace, name } = ref;
  const kind = builtInKindOf(ref) ?? view.get(CustomResourceDefinition, '', qualifiedResource(ref))?.spec?.names?.kind;
  return { group, kind: kind ?? resource, namespace, name };
}
