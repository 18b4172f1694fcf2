import type { Scenario } from '../scenario/scenario.ts';
import type { ObservedStep } from './calm-runs.ts';
import { type FaultTrial, faultTrials, mixTrials, staleRecreations } from './fault-trials.ts';
import type { TrialKind, TrialPlan } from './trial-plan.ts';

interface Turn {
  readonly plan: FaultTrial;
  readonly turn: number;
}

/** Of each kind, so that an operator with many objects does not spend the whole budget on deletions. */
const leadingDeletionsMax = 2;
/** At a deletion, these come before all other trials. */
const leadingKinds: readonly TrialKind[] = [
  'stale-restart',
  'stale-owner',
  'recreate',
  'delete-owned',
  'missed-states',
  'downtime',
  'stale-cache',
  'kill-after-write',
];

/** The trials of faults. Deletions and re-creation come first. Then the kinds take turns, so that a short budget tries some of each. */
export function planTrials(
  scenario: Scenario,
  calm: readonly ObservedStep[],
  kinds: readonly TrialKind[],
  seed: number,
  firstStep = 0,
): { plans: FaultTrial[]; mixes: TrialPlan[]; prunedCount: number } {
  // Nothing is evicted from the only node.
  const possible = kinds.filter((kind) => kind !== 'lost-node' || scenario.nodes > 1);
  const all = faultTrials(scenario.steps, calm).filter(
    ({ fault, chances }) => possible.includes(fault) && chances.every(({ step }) => step >= firstStep),
  );
  const single = all.filter(({ isPruned }) => !isPruned);
  const faults = [...(kinds.includes('stale-cache') ? staleRecreations(single, calm) : []), ...single];
  const ofKind = (kind: TrialKind) => faults.filter(({ fault }) => fault === kind);
  const leading = leadingKinds
    .flatMap((kind) => turnsOf(ofKind(kind).filter(({ isAtDeletion }) => isAtDeletion)))
    .filter(({ turn }) => turn < leadingDeletionsMax);
  const others = kinds.flatMap((kind) =>
    turnsOf(ofKind(kind).filter((one) => !leading.some(({ plan }) => plan === one))),
  );
  const mixes = kinds.includes('mix') ? mixTrials(single, calm.length, seed) : [];
  return {
    plans: [...inOrder(leading), ...inOrder(others)],
    mixes,
    prunedCount: all.length - single.length,
  };
}

function turnsOf(plans: readonly FaultTrial[]): Turn[] {
  return plans.map((plan, turn) => ({ plan, turn }));
}

function inOrder(turns: readonly Turn[]): FaultTrial[] {
  return turns.toSorted((a, b) => a.turn - b.turn).map(({ plan }) => plan);
}
