import { checkout } from '../pack/user-project.ts';
import type { Cost } from './compare/cost.ts';
import { alternatingRuns, type Workload } from './compare/runs.ts';
import { workloads } from './compare/workloads.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';
import { median } from './report/statistics.ts';

const measures = [
  { key: 'cpuSeconds', title: 'CPU time', unit: 's' },
  { key: 'seconds', title: 'wall time', unit: 's' },
  { key: 'megabytes', title: 'memory', unit: 'MB' },
] as const;

export const cpuBenchmarks: readonly Benchmark[] = Object.entries(workloads).map(([name, workload]) => ({
  name: `cpu-${name}`,
  about: workload.about,
  run: (bench) => compare(workload, bench),
}));

async function compare(workload: Workload, bench: Bench): Promise<Figure[]> {
  const checkouts = bench.against ? [checkout, bench.against] : [checkout];
  const [ours = [], theirs = []] = await alternatingRuns(workload, checkouts, bench.pairs, bench);
  return measures.map(({ key, title, unit }): Figure => {
    const name = `${workload.about}: ${title}`;
    const middle = (costs: readonly Cost[]) => Number(median(costs.map((cost) => cost[key])).toPrecision(3));
    if (!bench.against) return { name, value: middle(ours), unit };
    // A host's speed drifts, so ratios are taken within a pair.
    const ratios = ours.map((cost, pair) => cost[key] / (theirs[pair] as Cost)[key]);
    const range = [Math.min(...ratios), Math.max(...ratios)].map((ratio) => ratio.toFixed(2)).join(' to ');
    return {
      name,
      value: median(ratios),
      unit: '×',
      note: `${middle(ours)} against ${middle(theirs)} ${unit}; ${range}`,
    };
  });
}
