import { type LabelMatcher, labelSelectorMatcher, type PodDisruptionBudget, SelectorError } from '@orrery/api/objects';
import type { PodInfo } from '../cluster-cache/node-info.ts';

/** Disruption budgets, read once for many nodes. */
export class DisruptionBudgets {
  private readonly budgets: readonly { readonly budget: PodDisruptionBudget; readonly selector: LabelMatcher }[];

  constructor(
    budgets: readonly PodDisruptionBudget[],
    private readonly emptyMatchesAll = false,
  ) {
    this.budgets = budgets.flatMap((budget) => {
      const selector = selectorOf(budget);
      return selector === undefined || (selector.empty && !emptyMatchesAll) ? [] : [{ budget, selector }];
    });
  }

  /** Those pods whose eviction, after that of the ones before them, would break a budget; and the others. Both keep their order. */
  split(pods: readonly PodInfo[]): { readonly violating: PodInfo[]; readonly others: PodInfo[] } {
    const left = this.budgets.map(({ budget }) => budget.status.disruptionsAllowed ?? 0);
    const violating: PodInfo[] = [];
    const others: PodInfo[] = [];
    for (const info of pods) (this.take(info, left) ? others : violating).push(info);
    return { violating, others };
  }

  /** Whether every budget of the pod lets it go. */
  private take({ pod: { metadata } }: PodInfo, left: number[]): boolean {
    if (!this.emptyMatchesAll && Object.keys(metadata.labels ?? {}).length === 0) return true;
    let isAllowed = true;
    this.budgets.forEach(({ budget, selector }, index) => {
      if (budget.metadata.namespace !== metadata.namespace || !selector.matches(metadata.labels)) return;
      // Its eviction has been counted already.
      if (budget.status.disruptedPods?.[metadata.name] !== undefined) return;
      left[index] = (left[index] ?? 0) - 1;
      if ((left[index] ?? 0) < 0) isAllowed = false;
    });
    return isAllowed;
  }
}

/** A budget whose selector cannot be read protects no pod from preemption. */
function selectorOf({ spec }: PodDisruptionBudget): LabelMatcher | undefined {
  try {
    return labelSelectorMatcher(spec.selector);
  } catch (error) {
    if (error instanceof SelectorError) return undefined;
    throw error;
  }
}
