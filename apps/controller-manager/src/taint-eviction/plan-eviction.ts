import { type Taint, type Toleration, tolerates } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';

/**
 * How long a pod tolerates the NoExecute taints of its node: infinite for ever, and `undefined` if one is not tolerated at all. For each taint the first
 * toleration that matches counts, as upstream.
 */
export function toleratedTime(taints: readonly Taint[], tolerations: readonly Toleration[]): Milliseconds | undefined {
  let seconds = Number.POSITIVE_INFINITY;
  for (const taint of taints.filter(({ effect }) => effect === 'NoExecute')) {
    const first = tolerations.find((toleration) => tolerates([toleration], taint));
    if (first === undefined) return undefined;
    seconds = Math.min(seconds, first.tolerationSeconds ?? seconds);
  }
  return Math.max(0, seconds) * 1000;
}
