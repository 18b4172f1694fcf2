import { plain } from '@orrery/runtime';
import type { Expectation, ObservedStep } from '../plans/calm-runs.ts';
import { crdOf } from '../scenario/installation.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { kindOf } from '../state/comparison.ts';
import { signsOfBeingStuck } from '../state/step-ending.ts';
import { curesOfIdle, curesOfStuck } from './cures.ts';

export interface Diagnosis {
  /** By step. */
  readonly doubts: readonly Expectation['doubt'][];
  /** One line each. */
  readonly warnings: readonly string[];
  readonly cures: readonly string[];
}

const shownSignsMax = 2;

/** Whether the runs without faults show how the operator is meant to work. A step with a `check` ends as the user intends. */
export function diagnose(scenario: Scenario, runs: readonly (readonly ObservedStep[])[]): Diagnosis {
  const steps = scenario.steps.slice(0, runs[0]?.length ?? 0);
  const doubts: Expectation['doubt'][] = [];
  const stuck: { name: string; observed: ObservedStep; signs: string[] }[] = [];
  for (const [index, { name, action, check }] of steps.entries()) {
    const suspect = runs
      .flatMap((run) => run[index] ?? [])
      .map((observed) => ({ name, observed, signs: signsOfBeingStuck(observed.ending, action === 'delete') }))
      .filter(({ signs }) => signs.length > 0);
    const isStuck = check === undefined && suspect.length > runs.length / 2;
    if (isStuck) stuck.push(...suspect.slice(0, 1));
    // A blocked operator shows no sign in later steps, and what a deletion leaves behind depends on how far it had come.
    const isReady = runs.every((run) => run[index]?.ending.conditions.some(({ meaning }) => meaning === 'ready'));
    const hasRecovered = check !== undefined || (action !== 'delete' && isReady);
    doubts.push(isStuck ? 'stuck' : hasRecovered ? undefined : doubts.at(-1));
  }
  if (stuck.length > 0) {
    const bySigns = Map.groupBy(stuck, ({ signs }) => signs[0]?.replace(/\d+/g, ''));
    const warnings = [...bySigns.values()].map((same) => {
      const names = same.map(({ name }) => `"${name}"`).join(' and ');
      return plain(`the baseline looks stuck after ${names}: ${same[0]?.signs.slice(0, shownSignsMax).join('; ')}`);
    });
    return {
      doubts,
      warnings,
      cures: [...new Set(stuck.flatMap(({ observed }) => curesOfStuck(observed, scenario)))],
    };
  }
  if (steps.length === 0 || steps.some(({ check }) => check) || !runs.some((run) => isIdle(scenario, run)))
    return { doubts, warnings: [], cures: [] };
  return {
    doubts: steps.map(() => 'idle'),
    warnings: [
      'the baseline looks idle: in a whole run, the operator creates nothing, and changes at most its custom resources',
    ],
    cures: curesOfIdle(runs[0]?.[0], scenario),
  };
}

function isIdle({ steps, installation }: Scenario, observed: readonly ObservedStep[]): boolean {
  const samples = steps.flatMap(({ objects }) => objects).filter((object) => crdOf(object, installation));
  return observed
    .flatMap(({ writes }) => writes)
    .every(({ effect, key }) => effect === 'updates' && samples.some(({ kind }) => kind === kindOf(key)));
}
