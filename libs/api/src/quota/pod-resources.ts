import type { Pod } from '../generated/kinds.ts';
import { isPodLevelResource } from '../strategy/resource-amounts/resource-names.ts';
import { type Amounts, addAmounts, maxAmounts, noAmounts, parseAmounts } from './amounts.ts';
import { type AmountArithmetic, amountsInUse, sumOfContainers } from './container-amounts.ts';

const arithmetic: AmountArithmetic<Amounts> = {
  none: noAmounts,
  parse: parseAmounts,
  add: addAmounts,
  max: maxAmounts,
};

/**
 * What a pod requests: the sum of its containers and sidecars or, where larger, the most that its init containers request while they run one
 * after the other beside the sidecars before them; what the pod requests as a whole counts instead. Overhead is not in it.
 */
export function podSpecRequests(pod: Pod): Amounts {
  return overridden(
    sumOfContainers(pod, arithmetic, ({ resources }) => parseAmounts(resources?.requests)),
    pod.spec.resources?.requests,
  );
}

/** The same of its limits. */
export function podSpecLimits(pod: Pod): Amounts {
  return overridden(
    sumOfContainers(pod, arithmetic, ({ resources }) => parseAmounts(resources?.limits)),
    pod.spec.resources?.limits,
  );
}

/** What a pod has a claim to, while it is resized too, with its overhead. */
export function podRequestsInUse(pod: Pod): Amounts {
  const requests = sumOfContainers(pod, arithmetic, amountsInUse(pod, 'requests', arithmetic));
  return addAmounts(overridden(requests, pod.spec.resources?.requests), parseAmounts(pod.spec.overhead));
}

/** The same of its limits; overhead counts where there is a limit. */
export function podLimitsInUse(pod: Pod): Amounts {
  const limits = overridden(
    sumOfContainers(pod, arithmetic, amountsInUse(pod, 'limits', arithmetic)),
    pod.spec.resources?.limits,
  );
  const overhead = [...parseAmounts(pod.spec.overhead)].filter(([name]) => limits.get(name)?.isZero === false);
  return addAmounts(limits, new Map(overhead));
}

function overridden(amounts: Amounts, ofPod: Readonly<Record<string, string>> | undefined): Amounts {
  if (ofPod === undefined) return amounts;
  const whole = [...parseAmounts(ofPod)].filter(([name]) => isPodLevelResource(name));
  return new Map([...amounts, ...whole]);
}
