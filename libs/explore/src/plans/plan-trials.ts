import type { Scenario } from '../scenario/scenario.ts';
import type { ObservedStep } from './calm-runs.ts';
import { faultTrials, mixTrials } from './fault-trials.ts';
import { fieldTrials } from './field-trials.ts';
import type { TrialKind, TrialPlan } from './trial-plan.ts';

/** A schema has many more fields than a run has writes. */
const fieldsPerTurn = 3;

/** The kinds take turns, so that a short budget tries some of each. Mixes come after the single faults, whose findings need no shrinking. */
export function planTrials(
  scenario: Scenario,
  calm: readonly ObservedStep[],
  kinds: readonly TrialKind[],
  seed: number,
): { plans: TrialPlan[]; prunedCount: number } {
  // Nothing is evicted from the only node.
  const possible = kinds.filter((kind) => kind !== 'lost-node' || scenario.nodes > 1);
  const all = faultTrials(scenario.steps, calm).filter(({ fault }) => possible.includes(fault));
  const single = all.filter(({ isPruned }) => !isPruned);
  const byKind = kinds.map((kind) => single.filter(({ fault }) => fault === kind));
  const lastTurn = Math.max(...byKind.map(({ length }) => length));
  const fields = kinds.includes('field') ? fieldTrials(scenario, calm) : [];
  const mixes = kinds.includes('mix') ? mixTrials(single, calm.length, seed) : [];
  const turns = [
    ...byKind.flatMap((plans) => plans.map((plan, turn) => ({ plan, turn }))),
    ...fields.map((plan, index) => ({ plan, turn: Math.floor(index / fieldsPerTurn) })),
    ...mixes.map((plan) => ({ plan, turn: lastTurn })),
  ];
  return {
    plans: turns.sort((a, b) => a.turn - b.turn).map(({ plan }) => plan),
    prunedCount: all.length - single.length,
  };
}
