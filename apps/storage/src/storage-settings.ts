import type { PlannedCluster, PlannedInstance } from '@orrery/service';
import type { StorageConfig } from './storage-config.ts';

/** The settings of one of the members that a cluster begins with. */
export function storageSettings(cluster: PlannedCluster, { instance, index }: PlannedInstance): StorageConfig {
  const { storageReplicas, etcdPort, layout, certificates } = cluster;
  const { etcd } = certificates;
  const tls = etcd && { cert: etcd.server.certificate, key: etcd.server.key, clientCa: etcd.authority.certificate };
  return {
    member: instance,
    members: Array.from({ length: storageReplicas }, (_, member) => `storage-${member + 1}`),
    ...((cluster.serverNumber ?? 1) > 1 && { join: true }),
    dataFolder: layout.service(instance),
    ...(etcdPort !== undefined && tls && { etcd: { listen: `127.0.0.1:${etcdPort + index}`, tls } }),
  };
}
