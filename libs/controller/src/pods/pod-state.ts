import { conditionOf, isPodTerminal, isReady, type Pod, type PodCondition } from '@orrery/api/objects';
import { type Milliseconds, parseTime } from '@orrery/runtime';

export { isPodTerminal } from '@orrery/api/objects';

/** Neither ended nor being deleted: it counts as a replica. */
export function isPodActive(pod: Pod): boolean {
  return !isPodTerminal(pod) && pod.metadata.deletionTimestamp === undefined;
}

/** The pod's condition of this type, if it has one. */
export function podCondition(pod: Pod, type: string): PodCondition | undefined {
  return conditionOf(pod.status.conditions, type);
}

/** Whether the pod's `Ready` condition is true. */
export function isPodReady(pod: Pod): boolean {
  return isReady(pod);
}

/** When the pod became ready; `undefined` where it is not. */
export function readySince(pod: Pod): Milliseconds | undefined {
  const ready = podCondition(pod, 'Ready');
  return ready?.status === 'True' ? parseTime(ready.lastTransitionTime ?? '') : undefined;
}

/** Ready for at least `minReadySeconds`. */
export function isPodAvailable(pod: Pod, minReadySeconds: number, now: Milliseconds): boolean {
  if (!isPodReady(pod)) return false;
  return minReadySeconds === 0 || availableAt(pod, minReadySeconds) <= now;
}

/** Time until the next pod that is ready counts as available; `undefined` where none has to wait for that. */
export function nextAvailabilityIn(
  minReadySeconds: number | undefined,
  pods: readonly Pod[],
  now: Milliseconds,
): Milliseconds | undefined {
  if (!minReadySeconds) return undefined;
  const waits = pods
    .filter(isPodActive)
    .map((pod) => availableAt(pod, minReadySeconds) - now)
    .filter((wait) => wait > 0 && Number.isFinite(wait));
  return waits.length === 0 ? undefined : Math.min(...waits);
}

/** When a ready pod counts as available; infinitely far away where it is not ready. */
export function availableAt(pod: Pod, minReadySeconds: number): Milliseconds {
  return (readySince(pod) ?? Number.POSITIVE_INFINITY) + minReadySeconds * 1000;
}
