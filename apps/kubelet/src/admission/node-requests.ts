import { type Amounts, type ContainerPort, type Pod, Quantity, sidecarsOf } from '@orrery/api/objects';
import { podRequests } from '../pod-lifecycle/pod-amounts.ts';
import { isTerminalPhase } from '../pod-lifecycle/pod-shape.ts';
import { qosClass } from '../pod-lifecycle/qos-class.ts';

interface PodRequests {
  readonly requests: Amounts;
  readonly burstableMilliCpu: number;
}

/** What the pods of a node take, summed up pod by pod, so that admitting one costs the same however many there are. */
export class NodeRequests {
  /** Requested by all Burstable pods together. */
  burstableMilliCpu = 0;
  /** Pods that have not ended, by uid. */
  private readonly pods = new Map<string, PodRequests>();
  private readonly totals = new Map<string, Quantity>();
  /** By uid, of the pods that have any. */
  private readonly hostPorts = new Map<string, readonly ContainerPort[]>();

  get podCount(): number {
    return this.pods.size;
  }

  of(resource: string): Quantity {
    return this.totals.get(resource) ?? Quantity.zero;
  }

  hasHostPort(port: ContainerPort): boolean {
    return [...this.hostPorts.values()].some((taken) => taken.some((other) => collide(port, other)));
  }

  /** The pod is on the node, in this size; one that has ended takes nothing. */
  observe(pod: Pod): void {
    const { uid } = pod.metadata;
    this.forget(uid);
    if (isTerminalPhase(pod.status.phase)) return;
    const requests = podRequests(pod);
    const burstableMilliCpu = qosClass(pod) === 'Burstable' ? (requests.get('cpu')?.milliValue() ?? 0) : 0;
    this.pods.set(uid, { requests, burstableMilliCpu });
    this.burstableMilliCpu += burstableMilliCpu;
    for (const [resource, amount] of requests) this.totals.set(resource, this.of(resource).add(amount));
    const ports = hostPortsOf(pod);
    if (ports.length > 0) this.hostPorts.set(uid, ports);
  }

  forget(uid: string): void {
    const requested = this.pods.get(uid);
    if (requested === undefined) return;
    this.pods.delete(uid);
    this.hostPorts.delete(uid);
    this.burstableMilliCpu -= requested.burstableMilliCpu;
    for (const [resource, amount] of requested.requests) this.totals.set(resource, this.of(resource).sub(amount));
  }
}

/** The ports of the machine that a pod's containers and sidecars take. */
export function hostPortsOf(pod: Pod): ContainerPort[] {
  const lasting = [...sidecarsOf(pod.spec), ...pod.spec.containers];
  return lasting.flatMap(({ ports = [] }) => ports.filter(({ hostPort = 0 }) => hostPort > 0));
}

function collide(one: ContainerPort, other: ContainerPort): boolean {
  if (one.hostPort !== other.hostPort || (one.protocol ?? 'TCP') !== (other.protocol ?? 'TCP')) return false;
  return one.hostIP === other.hostIP || [one, other].some(({ hostIP }) => !hostIP || hostIP === '0.0.0.0');
}
