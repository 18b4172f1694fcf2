import type { MonitoringPorts, PlannedCluster } from '@orrery/service';
import type { ServicePlan } from './service-plan.ts';

/** `--topology ha` spreads the control plane over so many machines. Each has a NATS server, a storage member and an API server. */
export const machineCount = 3;

/** Instances of the services that have more than one there; storage counts its members itself. */
export const haReplicas: Readonly<Record<string, number>> = {
  apiserver: machineCount,
  'controller-manager': 2,
  scheduler: 2,
};

/** The machine, from 1, that carries a part of the control plane: the number in the instance's name. `undefined` for all other parts. */
export function machineOf({ service, instance }: { service: string; instance: string }): number | undefined {
  const isCarried = service === 'nats' || service === 'storage' || service in haReplicas;
  return isCarried ? Number(instance.slice(service.length + 1)) : undefined;
}

/** Each API server has the load balancer's port on an address of its own, so that all of them name the load balancer as the endpoint of `kubernetes`. */
export const apiServerAddresses = Array.from({ length: machineCount }, (_, index) => `127.0.0.${11 + index}`);

/** The cluster as the instance `index` of a service is to see it: a second instance serves its metrics on the next port. */
export function seenByReplica(cluster: PlannedCluster, index: number): PlannedCluster {
  const ports = Object.entries(cluster.monitoringPorts ?? {}).map(([service, port]) => [service, port + index]);
  return { ...cluster, monitoringPorts: Object.fromEntries(ports) as MonitoringPorts };
}

/** Moves the API servers of a plan behind the load balancer. */
export function behindLoadBalancer(plan: ServicePlan): ServicePlan {
  if (plan.service !== 'apiserver' || plan.settings.https === undefined) return plan;
  const bindAddress = apiServerAddresses[(machineOf(plan) ?? 1) - 1] ?? '';
  const { endpoint: _, ...https } = plan.settings.https;
  return { ...plan, settings: { ...plan.settings, https: { ...https, bindAddress } } };
}
