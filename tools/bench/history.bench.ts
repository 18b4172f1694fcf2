import { rolloutCosts } from './cluster/rollout-cost.ts';
import { lookupFigures } from './history/lookups.ts';
import { problemFigures } from './history/problems.ts';
import type { Benchmark } from './report/figure.ts';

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
  run: () => problemFigures(pods),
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
