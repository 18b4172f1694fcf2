import { type Amounts, addAmounts, noAmounts, type Pod } from '@orrery/api/objects';
import type { PodFailure } from '../pod-lifecycle/pod-failure.ts';
import { isCritical, priorityOf } from '../pod-lifecycle/pod-shape.ts';
import { qosRank } from '../pod-lifecycle/qos-class.ts';
import { roomOf } from './pod-admission.ts';

export const preempted: PodFailure = {
  reason: 'Preempting',
  message: 'Preempted in order to admit critical pod',
  isDisruption: true,
};

/** The pods that have to go for a critical one, sparing the better classes; undefined where all that may go are not enough. */
export function victimsFor(pod: Pod, others: readonly Pod[], fitsWith: (freed: Amounts) => boolean): Pod[] | undefined {
  const areEnough = (pods: readonly Pod[]) => fitsWith(pods.map(roomOf).reduce(addAmounts, noAmounts));
  let victims = others.filter((other) => !isCritical(other) || priorityOf(other) < priorityOf(pod));
  if (!areEnough(victims)) return undefined;
  for (const spared of victims.toSorted((a, b) => qosRank(b) - qosRank(a) || priorityOf(b) - priorityOf(a))) {
    const fewer = victims.filter((victim) => victim !== spared);
    if (areEnough(fewer)) victims = fewer;
  }
  return victims;
}
