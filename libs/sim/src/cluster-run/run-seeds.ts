import { defineOperator } from '@orrery/operator';
import { type Finding, shrink, storyText } from '@orrery/testing/trials';
import { ClusterBugError, type ClusterSimulation, type SimulatedRun } from '../cluster-model/cluster-simulation.ts';
import { topologyOf, topologyText } from '../cluster-model/topology.ts';
import { generatePlan } from '../cluster-steps/generate-plan.ts';
import { checkSimulation } from './check-simulation.ts';
import { replayTest } from './replay-test.ts';
import { type PreparedSimulation, runPlan, type Trial } from './run-plan.ts';

type FailedTrial = Trial & { readonly finding: Finding };

/** The work of `simulateCluster`. */
export async function runSeeds(options: ClusterSimulation): Promise<SimulatedRun[]> {
  checkSimulation(options);
  const { seed: first = 1, seeds = 1, controllers = [] } = options;
  const operators = controllers.map((one, index) =>
    'user' in one ? one : defineOperator({ name: `controller-${index + 1}`, reconcilers: [one] }),
  );
  const simulation = { ...options, operators };
  const runs: SimulatedRun[] = [];
  for (let seed = first; seed < first + seeds; seed++) {
    const trial = await runPlan(seed, options.plan ?? generatePlan(seed, options), simulation);
    const { finding, lines, problems: _, ...run } = trial;
    if (finding) throw bugError(await shortest({ ...trial, finding }, simulation), options);
    runs.push({
      ...run,
      timeline: storyText(
        topologyText(topologyOf(seed)),
        lines.filter(({ who }) => who !== 'controller'),
      ),
    });
  }
  return runs;
}

function shortest(failed: FailedTrial, simulation: PreparedSimulation): Promise<FailedTrial> {
  return shrink(failed, {
    trialsMax: simulation.shrinkRuns ?? (simulation.plan ? 0 : 40),
    partsOf: ({ plan }) => plan,
    retry: async (plan) => {
      const { finding, ...trial } = await runPlan(failed.seed, plan, simulation);
      return finding?.headline === failed.finding.headline ? { ...trial, finding } : undefined;
    },
  });
}

function bugError({ seed, plan, lines, problems, finding }: FailedTrial, options: ClusterSimulation): ClusterBugError {
  const { headline, detail, cause } = finding;
  const title = `seed ${seed} fails "${headline}": ${detail}\n${topologyText(topologyOf(seed))}`;
  const errors = problems.length > 0 && ['The last errors of your controllers:', ...problems].join('\n  ');
  const story = storyText(
    title,
    lines,
    errors,
    'This test reproduces it:',
    replayTest(headline, { ...options, seed, plan }),
  );
  const replay = { seed, plan, ...(options.version !== undefined && { version: options.version }) };
  return new ClusterBugError(story, headline, replay, cause === undefined ? undefined : { cause });
}
