import {
  type ApiObject,
  DaemonSet,
  Deployment,
  Job,
  keyOf,
  Node,
  ReplicaSet,
  ResourceQuota,
  type ResourceType,
  StatefulSet,
} from '@orrery/api/objects';
import { quotaKey, workloadNamespace } from '../cluster-model/topology.ts';
import type { ClusterWorld } from '../cluster-world/cluster-world.ts';

const podOwners: readonly ResourceType<ApiObject>[] = [ReplicaSet, StatefulSet, DaemonSet, Job];

/** Undoes what keeps workloads from converging. The next call repeats a request that fails. */
export function liftRestrictions(world: ClusterWorld): void {
  void Promise.allSettled([
    ...unset(world, Node, 'unschedulable'),
    ...unset(world, Deployment, 'paused', workloadNamespace),
    ...unset(world, Job, 'suspend', workloadNamespace),
    ...(world.topology.podsMax === undefined ? [] : liftQuota(world)),
  ]);
}

function unset<T extends Node | Deployment | Job>(
  { objects, client }: ClusterWorld,
  type: ResourceType<T>,
  field: keyof T['spec'],
  namespace?: string,
): Promise<unknown>[] {
  return objects
    .list(type, namespace)
    .filter((object) => (object.spec as T['spec'])[field])
    .map((object) => client.api.patch(type, keyOf(object), { type: 'merge', body: { spec: { [field]: false } } }));
}

/** Controllers do not watch quotas. An annotation ends their backoff, which may have grown to many minutes. */
function liftQuota({ objects, client: { api } }: ClusterWorld): Promise<unknown>[] {
  if (objects.get(ResourceQuota, quotaKey)) return [api.delete(ResourceQuota, quotaKey)];
  const body = { metadata: { annotations: { quota: 'deleted' } } };
  return podOwners.flatMap((type) =>
    objects
      .list(type, workloadNamespace)
      .filter(({ metadata }) => metadata.annotations?.quota === undefined)
      .map((object) => api.patch(type, keyOf(object), { type: 'merge', body })),
  );
}
