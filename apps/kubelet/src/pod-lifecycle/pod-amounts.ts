import {
  type Amounts,
  addAmounts,
  type Container,
  onlyNamed,
  type Pod,
  parseAmounts,
  podSpecLimits,
  podSpecRequests,
  withoutZeros,
} from '@orrery/api/objects';
import { plannedContainersOf } from './pod-shape.ts';

/** What a pod takes of each resource, with the overhead of its runtime class. */
export function podRequests(pod: Pod): Amounts {
  return addAmounts(podSpecRequests(pod), parseAmounts(pod.spec.overhead));
}

/** The bounds of the pod as a whole, with overhead. One container without a limit of CPU or memory leaves the pod without. */
export function podLimits(pod: Pod): Amounts {
  const isBounded = (name: string) =>
    (name !== 'cpu' && name !== 'memory') ||
    plannedContainersOf(pod).every((container) => limitOf(pod, container, name));
  const limits = new Map([...withoutZeros(podSpecLimits(pod))].filter(([name]) => isBounded(name)));
  return addAmounts(limits, onlyNamed(parseAmounts(pod.spec.overhead), limits.keys()));
}

/** A container's own limit, else its pod's. Zero is none. */
export function limitOf(pod: Pod, container: Container, resource: string): string | undefined {
  return [container, pod.spec]
    .map(({ resources }) => resources?.limits?.[resource])
    .find((limit) => limit && limit !== '0');
}
