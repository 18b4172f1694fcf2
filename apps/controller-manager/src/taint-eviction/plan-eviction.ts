import { type Taint, type Toleration, tolerates } from '@orrery/api/objects';
import { type Milliseconds, parseTime } from '@orrery/runtime';

/** What the NoExecute taints of its node mean for a pod. */
export type EvictionPlan =
  | { readonly kind: 'stay' }
  | { readonly kind: 'evict' }
  /** Tolerated for a while. */
  | { readonly kind: 'evict-in'; readonly delay: Milliseconds };

/**
 * For each taint the first toleration that matches counts, as upstream. `since`: when a taint counts as added that does not say so itself, as none
 * does that a person has set.
 */
export function planEviction(
  taints: readonly Taint[],
  tolerations: readonly Toleration[],
  now: Milliseconds,
  since: Milliseconds = now,
): EvictionPlan {
  let deadline = Number.POSITIVE_INFINITY;
  for (const taint of taints.filter(({ effect }) => effect === 'NoExecute')) {
    const first = tolerations.find((toleration) => tolerates([toleration], taint));
    if (first === undefined) return { kind: 'evict' };
    if (first.tolerationSeconds === undefined) continue;
    const added = parseTime(taint.timeAdded ?? '') ?? since;
    deadline = Math.min(deadline, added + Math.max(0, first.tolerationSeconds) * 1000);
  }
  if (deadline === Number.POSITIVE_INFINITY) return { kind: 'stay' };
  return deadline <= now ? { kind: 'evict' } : { kind: 'evict-in', delay: deadline - now };
}
