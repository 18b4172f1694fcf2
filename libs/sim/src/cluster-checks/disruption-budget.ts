import { labelSelectorMatcher, Pod, PodDisruptionBudget } from '@orrery/api/objects';
import { isTerminating } from '@orrery/client';
import { isPodReady } from '@orrery/controller';
import { changeOf, nameOf } from '../cluster-model/stored-objects.ts';
import type { Invariant, Observed } from './invariant.ts';

/** An eviction leaves the pods that its budget needs. Pods that were recently lost in another way still count: the budget's status lags. */
export function disruptionBudget({ objects, disturbances }: Observed): Invariant {
  /** The healthy states that pods have left, and when. */
  let former: { pod: Pod; at: number }[] = [];
  return (change) => {
    const pod = changeOf(Pod, change)?.previous;
    if (pod === undefined || !isHealthy(pod)) return undefined;
    former = former.filter(({ at }) => disturbances.isRecent(at));
    if (change.subresource !== 'eviction') {
      former.push({ pod, at: disturbances.now });
      return undefined;
    }
    const budget = objects.list(PodDisruptionBudget).find((one) => covers(one, pod));
    // The eviction may have begun before a new budget existed.
    if (budget?.status.observedGeneration === undefined) return undefined;
    former = former.filter((one) => one.pod.metadata.uid !== pod.metadata.uid);
    const healthy = [...objects.list(Pod).filter(isHealthy), ...former.map((one) => one.pod)];
    const left = new Set(healthy.filter((one) => covers(budget, one)).map(({ metadata }) => metadata.uid)).size;
    const { minAvailable } = budget.spec;
    const needed = typeof minAvailable === 'number' ? minAvailable : (budget.status.desiredHealthy ?? 0);
    return left < needed
      ? `evicting ${nameOf(pod)} leaves ${left} healthy pods, and ${nameOf(budget)} needs ${needed}`
      : undefined;
  };
}

export function isHealthy(pod: Pod): boolean {
  return isPodReady(pod) && !isTerminating(pod);
}

export function covers({ metadata, spec }: PodDisruptionBudget, pod: Pod): boolean {
  return (
    metadata.namespace === pod.metadata.namespace && labelSelectorMatcher(spec.selector).matches(pod.metadata.labels)
  );
}
