import type { ServiceInstance } from '../cluster/chaos-cluster.ts';
import { type Fault, isForClients, kindOf } from '../description/fault.ts';
import type { Probe } from '../description/probe.ts';
import type { Answer } from './question.ts';

const nodeServices = ['kubelet', 'container-runtime'];

/** The services that write the statuses which a probe reads. */
const reporters: Partial<Record<Probe['kind'], readonly string[]>> = {
  budget: nodeServices,
  rollout: [...nodeServices, 'controller-manager'],
  nodes: ['controller-manager'],
};

/** One of the active faults that may keep bad news from reaching the API, although the probe can still read it. */
export function hidingFault(
  probe: Probe,
  answer: Answer,
  active: ReadonlyMap<Fault, readonly ServiceInstance[]>,
): Fault | undefined {
  const silenced = [...active].flatMap(([fault, targets]) =>
    targets.filter((target) => maySilence(fault, target, probe)).map((target) => ({ fault, ...target })),
  );
  const isOnNodes = silenced.every(({ service }) => nodeServices.includes(service.name));
  if (isOnNodes && answer.holdsWithout?.(silenced.map(({ instance }) => instance))) return undefined;
  return silenced[0]?.fault;
}

function maySilence(fault: Fault, { service: { name } }: ServiceInstance, { kind }: Probe): boolean {
  const services = reporters[kind];
  if (services === undefined || isForClients(fault)) return false;
  if (name === 'apiserver')
    return [fault.resource, fault.subresource, fault.verb, fault.namespace, fault.peer].some(Boolean);
  // A node reports what its containers do, which it does not learn from a watch.
  return services.includes(name) && !(nodeServices.includes(name) && kindOf(fault).startsWith('watch-'));
}
