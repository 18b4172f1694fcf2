import { SeededRandom } from '@orrery/runtime';
import { type TrialKind, type TrialPlan, trialKinds } from '../plans/trial-plan.ts';

export interface Shard {
  /** From 1. */
  readonly index: number;
  readonly count: number;
}

export function kindOfPlan({ name, field, screening, situation, chances: [first] }: TrialPlan): TrialKind {
  if (situation) return 'situation';
  if (field || screening) return 'field';
  return first && !name.startsWith('mix ') ? first.fault : 'mix';
}

/**
 * Each shard learns its own baseline, whose writes may differ in number, order and names. So none of these decides: a shard has all the trials of a fault in a
 * step, and fields and mixes by their names.
 */
export function isInShard(plan: TrialPlan, { index, count }: Shard): boolean {
  // Each shard needs what the screenings find.
  if (plan.screening) return true;
  const kind = kindOfPlan(plan);
  const number =
    kind === 'field' || kind === 'mix' || kind === 'situation'
      ? Math.floor(new SeededRandom(plan.name).next() * count)
      : trialKinds.indexOf(kind) + (plan.chances[0]?.step ?? 0);
  return number % count === index - 1;
}
