import { inspect } from 'node:util';
import type { ClusterSimulation } from '../cluster-model/cluster-simulation.ts';

/** Functions cannot be printed, so the test refers to them by their option's name. */
const codeOptions = ['controllers', 'actions', 'invariants', 'eventually'] as const;

/** The source of a test for `node --test` that runs the plan. */
export function replayTest(title: string, simulation: ClusterSimulation): string {
  const { seed, version, patience, plan = [] } = simulation;
  const own = codeOptions.filter((name) => simulation[name] !== undefined);
  return [
    "import { test } from 'node:test';",
    "import { simulateCluster } from 'orrery/testing';",
    '',
    `test(${inspect(title)}, async () => {`,
    '  await simulateCluster({',
    ...(own.length > 0 ? [`    ${own.join(', ')}, // as in the run that failed`] : []),
    `    seed: ${seed},`,
    ...(version ? [`    version: ${inspect(version)},`] : []),
    ...(patience ? [`    patience: ${inspect(patience)},`] : []),
    '    plan: [',
    ...plan.map((step) => `      { at: ${step.at}, action: ${inspect(step.action)}, seed: ${step.seed} },`),
    '    ],',
    '  });',
    '});',
  ].join('\n');
}
