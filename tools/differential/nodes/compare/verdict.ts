import { differences, type Outcome } from '../../controllers/outcome.ts';
import type { Scenario } from '../scenarios/scenarios.ts';
import { type Observation, outcomeOf, reportReasons } from './outcome.ts';

export interface Verdict {
  /** `cannot judge`: the outcome depends on an image, and each pod that differs has an Event that says so. */
  readonly kind: 'same' | 'cannot judge' | 'silent false pass' | 'false failure' | 'different';
  /** Upstream (-) and Orrery (+). */
  readonly differences: readonly string[];
}

export function verdictOf(
  scenario: Pick<Scenario, 'needsImage'>,
  upstream: Outcome,
  observed: readonly Observation[],
): Verdict {
  const ours = outcomeOf(observed);
  const lines = differences(upstream, ours);
  const stages = upstream.map((facts, stage) => ({
    differs: String(facts) !== String(ours[stage]),
    passesThere: passes(facts),
    passesHere: passes(ours[stage] ?? []),
    isReported: observed[stage]?.events.some(({ reason }) => reportReasons.includes(reason)),
  }));
  const verdict = (kind: Verdict['kind']) => ({ kind, differences: lines });
  if (lines.length === 0) return verdict('same');
  if (stages.some((one) => one.passesThere && !one.passesHere)) return verdict('false failure');
  if (scenario.needsImage && stages.every((one) => !one.differs || one.isReported)) return verdict('cannot judge');
  return verdict(stages.some((one) => one.passesHere && !one.passesThere) ? 'silent false pass' : 'different');
}

function passes(facts: readonly string[]): boolean {
  return facts.includes('phase Succeeded') || facts.includes('condition Ready True');
}
