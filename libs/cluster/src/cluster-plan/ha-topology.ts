import type { MonitoringPorts, PlannedCluster } from '@orrery/service';

/** `--topology ha` spreads the control plane over so many machines. Each has a NATS server, a storage member and an API server. */
export const machineCount = 3;

/** Each API server has the load balancer's port on an address of its own, so that all of them name the load balancer as the endpoint of `kubernetes`. */
export const apiServerAddresses = Array.from({ length: machineCount }, (_, index) => `127.0.0.${11 + index}`);

/** The cluster as the instance `index` of a service is to see it: a second instance serves its metrics on the next port. */
export function seenByReplica(cluster: PlannedCluster, index: number): PlannedCluster {
  const ports = Object.entries(cluster.monitoringPorts ?? {}).map(([service, port]) => [service, port + index]);
  return { ...cluster, monitoringPorts: Object.fromEntries(ports) as MonitoringPorts };
}
