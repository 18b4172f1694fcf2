import { excessOf, type Pod, withoutZeros } from '@orrery/api/objects';
import { NodeRequests } from '../admission/node-requests.ts';
import { roomOf, shortageFor } from '../admission/pod-admission.ts';
import { podRequests } from '../pod-lifecycle/pod-amounts.ts';
import type { ResizeNote } from '../pod-lifecycle/pod-conditions.ts';
import { plannedContainersOf, priorityOf } from '../pod-lifecycle/pod-shape.ts';
import { haveSameSize, resizeMessage, withSizeOf } from '../pod-lifecycle/pod-size.ts';
import { qosClass, qosRank } from '../pod-lifecycle/qos-class.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import { milliOf } from '../resources/resource-amount.ts';

interface Allocation {
  /** The pod as it was when its present size was granted. */
  granted: Pod;
  wanted: Pod;
  pending?: ResizeNote | undefined;
}

/** The sizes that the node has granted its pods, and the resizes that wait for room. */
export class PodAllocations {
  /** By uid, from a pod's admission to its end. */
  private readonly allocations = new Map<string, Allocation>();
  /** The oldest first. */
  private readonly waiting = new Set<Allocation>();

  /** `changed` is told the uid of a pod whose resize has been decided. */
  constructor(
    private readonly context: Pick<NodeContext, 'requests' | 'allocatable' | 'events' | 'policy' | 'hardware'>,
    private readonly changed: (uid: string) => void,
  ) {}

  pods(): Pod[] {
    return [...this.allocations.values()].map(({ granted }) => granted);
  }

  book(pod: Pod): void {
    this.allocations.set(pod.metadata.uid, { granted: pod, wanted: pod });
    this.context.requests.observe(pod);
  }

  /** The pod in the size that it may have now, and why that is not the size of its spec. */
  grant(pod: Pod): { readonly pod: Pod; readonly pending: ResizeNote | undefined } {
    const allocation = this.allocations.get(pod.metadata.uid);
    if (allocation && allocation.wanted.spec !== pod.spec) this.want(allocation, pod);
    return { pod: allocation?.pending ? withSizeOf(pod, allocation.granted) : pod, pending: allocation?.pending };
  }

  /** A version of the pod that differs from the last only in its status. */
  replace(pod: Pod): void {
    const allocation = this.allocations.get(pod.metadata.uid);
    if (allocation && allocation.granted === allocation.wanted)
      Object.assign(allocation, { granted: pod, wanted: pod });
  }

  release(uid: string): void {
    this.context.hardware.release(uid);
    const allocation = this.allocations.get(uid);
    if (!allocation) return;
    this.allocations.delete(uid);
    this.waiting.delete(allocation);
    this.context.requests.forget(uid);
    this.decideWaiting();
  }

  private want(allocation: Allocation, pod: Pod): void {
    allocation.wanted = pod;
    if (haveSameSize(pod, allocation.granted)) {
      Object.assign(allocation, { granted: pod, pending: undefined });
      this.waiting.delete(allocation);
      return;
    }
    this.waiting.add(allocation);
    this.decideWaiting();
  }

  /** A resize that is granted may give back room for one that was looked at before it. */
  private decideWaiting(): void {
    while ([...this.waiting].sort(mostDeservingFirst).some((allocation) => this.decide(allocation)));
  }

  /** True where the resize is granted. */
  private decide(allocation: Allocation): boolean {
    const { wanted, pending: before } = allocation;
    const { uid, generation } = wanted.metadata;
    const obstacle = this.obstacle(allocation);
    if (obstacle && before?.reason === obstacle.reason && before.generation === generation) return false;
    allocation.pending = obstacle && { ...obstacle, generation };
    if (obstacle) {
      const message = resizeMessage(obstacle.reason, wanted, generation, obstacle.message);
      this.context.events.event(wanted, 'Warning', `Resize${obstacle.reason}`, message);
    } else {
      allocation.granted = wanted;
      this.waiting.delete(allocation);
      this.context.requests.observe(wanted);
    }
    this.changed(uid);
    return obstacle === undefined;
  }

  private obstacle({
    wanted,
    granted,
  }: Allocation): { reason: 'Infeasible' | 'Deferred'; message: string } | undefined {
    const { requests, allocatable, policy } = this.context;
    const infeasible =
      pinningProblem(wanted, granted, policy.hardware.pinned) ??
      shortageFor(wanted, new NodeRequests(), allocatable)?.message;
    if (infeasible) return { reason: 'Infeasible', message: infeasible };
    const shortage = shortageFor(wanted, requests, allocatable, roomOf(granted));
    return shortage && { reason: 'Deferred', message: shortage.message };
  }
}

function mostDeservingFirst(a: Allocation, b: Allocation): number {
  const grows = ({ wanted, granted }: Allocation) =>
    Math.sign(withoutZeros(excessOf(podRequests(wanted), podRequests(granted))).size);
  return grows(a) - grows(b) || priorityOf(b.wanted) - priorityOf(a.wanted) || qosRank(b.wanted) - qosRank(a.wanted);
}

/** CPUs and memory that a container has for itself are chosen once. */
function pinningProblem(wanted: Pod, granted: Pod, pinned: readonly string[]): string | undefined {
  const sizes = (pod: Pod, name: string) =>
    plannedContainersOf(pod)
      .map(({ resources }) => milliOf(resources?.requests?.[name] ?? '0'))
      .join();
  const changed = pinned.find((name) => sizes(wanted, name) !== sizes(granted, name));
  if (!changed || qosClass(wanted) !== 'Guaranteed') return undefined;
  return `Resize is infeasible for Guaranteed Pods alongside ${changed === 'cpu' ? 'CPU Manager policy "static"' : 'Memory Manager policy "Static"'}`;
}
