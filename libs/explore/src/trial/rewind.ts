import { ApiError, keyOf } from '@orrery/api/objects';
import { isAtRest } from '../plans/trial-plan.ts';
import { type Baseline, differencesFrom } from '../state/comparison.ts';
import type { LiveObject } from '../state/live-objects.ts';
import { Rest } from './rest.ts';
import { act, liveObjectOf } from './step-actions.ts';
import type { TrialContext } from './trial-order.ts';
import { TrialOver } from './trial-over.ts';

/**
 * Takes a cluster that an earlier trial has used to a state of the baseline. Returns the step with which the plan can begin there, or `undefined`.
 * Whatever goes wrong here is no finding: the trial then gets a fresh cluster.
 */
export async function rewind(context: TrialContext): Promise<number | undefined> {
  const { plan, expectations = [], initial, objects, scenario } = context;
  const rest = new Rest(context);
  objects.onChange = (change) => rest.changed(change);
  const matches = (baseline: Baseline | undefined) =>
    baseline !== undefined && differencesFrom(baseline, objects.state, scenario.ignore).length === 0;
  const isAfter = (step: number) => matches(step < 0 ? initial : expectations[step]?.baseline);
  try {
    await objects.catchUp();
    if (isAfter(plan.from - 1) || (isAtRest(plan) && isAfter(plan.from))) return plan.from;
    const { after = 0, steps: [, revert] = [] } = plan.update ?? {};
    if (plan.update && isAfter(after)) return after + 1;
    if (revert && plan.from === after + 1 && isAfter(after + 1) && !(await act(context, revert))) {
      await rest.briefly(() => isAfter(after));
      if (isAfter(after)) return plan.from;
    }
    // Taking more steps again would cost more than a fork.
    if (plan.from > 1) return undefined;
    const isAdded = ({ key }: LiveObject) => !initial?.state.has(key);
    const samples = scenario.steps.flatMap((step) => step.objects.flatMap((one) => liveObjectOf(objects, one) ?? []));
    for (const select of [() => [...new Set(samples)], () => objects.all]) {
      if (isAfter(-1)) break;
      await remove(context, select().filter(isAdded));
      await rest.briefly(() => isAfter(-1));
    }
    return isAfter(-1) ? 0 : undefined;
  } catch (error) {
    if (error instanceof TrialOver) return undefined;
    throw error;
  }
}

async function remove({ cluster, objects }: TrialContext, removed: readonly LiveObject[]): Promise<void> {
  for (const { type, object } of removed) {
    await cluster.api.delete(type, keyOf(object), { propagationPolicy: 'Background' }).catch((error: unknown) => {
      if (!(error instanceof ApiError)) throw error;
    });
  }
  await objects.catchUp();
}
