import { rolloutCosts } from './cluster/rollout-cost.ts';
import { wallSeconds } from './compare/runs.ts';
import { problems } from './compare/workloads.ts';
import { lookupFigures } from './history/lookups.ts';
import type { Benchmark } from './report/figure.ts';
import { standingTargets } from './report/standing-targets.ts';
import { median } from './report/statistics.ts';

/** `ORRERY_HISTORY_SCALE=0.05` tries the benchmarks in seconds. */
const scale = Number(process.env.ORRERY_HISTORY_SCALE ?? 1);
const revisions = Math.ceil(1_000_000 * scale);
const pods = Math.ceil(5_000 * scale);
const rounds = Math.ceil(40 * scale);

export const historyLookups: Benchmark = {
  name: 'history-lookups',
  about: `lookups among ${revisions} recorded revisions`,
  run: (bench) => lookupFigures(revisions, bench),
};

export const historyProblems: Benchmark = {
  name: 'history-problems',
  about: `listing the problems of ${pods} pods`,
  async run(bench) {
    const value = median(await wallSeconds(problems(pods), 5, bench));
    const figure = scale === 1 ? standingTargets.problems : { name: `the problems of ${pods} pods`, unit: 's' };
    return [{ ...figure, value, note: 'a tenth of them broken' }];
  },
};

export const historyCost: Benchmark = {
  name: 'history-cost',
  about: 'rollouts with and without causes and recorder',
  async run() {
    const costs = await rolloutCosts(
      { recorder: false, settings: { apiserver: { recordsCauses: false } } },
      { causes: { recorder: false }, 'causes and recorder': { recorder: true } },
      rounds,
    );
    return Object.entries(costs).map(([variant, { percent, note }]) => ({
      name: `history: throughput cost of ${variant}`,
      value: percent,
      unit: '%',
      note,
    }));
  },
};
