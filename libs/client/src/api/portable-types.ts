import {
  type ApiObject,
  apiVersionOf,
  ClusterTrustBundle,
  convertVersion,
  DeviceClass,
  DeviceTaintRule,
  type GroupVersionResource,
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  type ObjectList,
  PodCertificateRequest,
  ResourceClaim,
  ResourceClaimTemplate,
  ResourceSlice,
  ResourceTable,
  type ResourceType,
  resourceType,
  StorageVersionMigration,
  VolumeAttributesClass,
} from '@orrery/api/objects';
import type { WatchEvent } from './api-watcher.ts';

/**
 * The tokens of the kinds that became stable in one of the supported Kubernetes versions. They mean the kind, in whichever API version the cluster
 * serves. They are compared by identity: a type from `resourceType`, as for a manifest, means exactly its version.
 */
const portableTypes: readonly ResourceType<ApiObject>[] = [
  ClusterTrustBundle,
  DeviceClass,
  DeviceTaintRule,
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  PodCertificateRequest,
  ResourceClaim,
  ResourceClaimTemplate,
  ResourceSlice,
  StorageVersionMigration,
  VolumeAttributesClass,
];

export function isPortable(type: GroupVersionResource): boolean {
  return portableTypes.includes(type);
}

/** A type for a resource that is known at run time, for a caller that accepts any served version. */
export function portableType({ group, version, resource }: GroupVersionResource): ResourceType<ApiObject> {
  return (
    portableTypes.find((type) => type.group === group && type.version === version && type.resource === resource) ??
    resourceType(group, version, resource)
  );
}

/** An object of a built-in resource in the version of `type`. Anything else, such as a `Status`, is returned as it is. */
export function inVersionOf<T>(
  type: GroupVersionResource,
  object: T,
  apiVersion = (object as ApiObject).apiVersion,
): T {
  const [group, version = ''] = apiVersion?.split('/') ?? [];
  if (group !== type.group || version === type.version) return object;
  const to = ResourceTable.ofAnyVersion().find(group, type.version, type.resource);
  return to ? (convertVersion(object as ApiObject, { group, version, kind: to.kind }, to) as T) : object;
}

export function listInVersionOf<T extends ApiObject>(type: ResourceType<T>, list: ObjectList<T>): ObjectList<T> {
  if (!list.apiVersion?.startsWith(`${type.group}/`)) return list;
  const items = list.items.map((item) => inVersionOf(type, item, list.apiVersion));
  return { ...list, apiVersion: apiVersionOf(type), items };
}

export async function* eventsInVersionOf<T extends ApiObject>(
  type: ResourceType<T>,
  events: AsyncIterable<WatchEvent<T>>,
): AsyncIterable<WatchEvent<T>> {
  for await (const event of events)
    yield event.type === 'ERROR' ? event : { ...event, object: inVersionOf(type, event.object) };
}
