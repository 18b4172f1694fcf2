import type { ServiceInstance } from '../cluster/chaos-cluster.ts';
import { type Fault, isForClients } from '../description/fault.ts';
import type { Probe } from '../description/probe.ts';

/** The services that write the statuses which a probe reads. */
const reporters: Partial<Record<Probe['kind'], readonly string[]>> = {
  budget: ['kubelet', 'container-runtime'],
  rollout: ['kubelet', 'container-runtime', 'controller-manager'],
  nodes: ['controller-manager'],
};

/** Whether a fault may keep bad news from reaching the API, although the probe can still read it. */
export function mayHideFrom({ kind }: Probe, fault: Fault, targets: readonly ServiceInstance[]): boolean {
  const services = reporters[kind];
  if (services === undefined || isForClients(fault)) return false;
  const isSelective = [fault.resource, fault.subresource, fault.verb, fault.namespace, fault.peer].some(Boolean);
  return targets.some(({ service: { name } }) => services.includes(name) || (name === 'apiserver' && isSelective));
}
