import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { type Component, components, measureRollout, type PlaneCost } from './planes/measure-rollout.ts';
import { startOurPlane, startUpstreamPlane } from './planes/start-planes.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';
import { median } from './report/statistics.ts';
import { missingPrograms } from './upstream/upstream-cluster.ts';

const podsPerNode = 100;
const sides = [
  { name: 'Orrery', start: startOurPlane },
  { name: 'upstream', start: startUpstreamPlane },
];

interface Measure {
  readonly title: string;
  readonly unit: string;
  of(cost: PlaneCost): number;
}

const sum = (values: Record<Component, number>) => Object.values(values).reduce((all, value) => all + value, 0);
const totals: readonly Measure[] = [
  { title: 'rate', unit: 'pods/s', of: (cost) => cost.podsPerSecond },
  { title: 'CPU time of a pod', unit: 'ms', of: (cost) => sum(cost.cpuMsPerPod) },
  { title: 'memory', unit: 'MB', of: (cost) => sum(cost.megabytes) },
];
const details = components.flatMap((component): Measure[] => [
  { title: `CPU time of a pod in the ${component}`, unit: 'ms', of: (cost) => cost.cpuMsPerPod[component] },
  { title: `memory of the ${component}`, unit: 'MB', of: (cost) => cost.megabytes[component] },
]);

export const kwokBenchmarks: readonly Benchmark[] = [1_000, 10_000].map((pods) => ({
  name: `kwok-${pods}`,
  about: `a rollout of ${pods} pods by our separate control plane and by upstream's, with kwok as the nodes of both`,
  run: (bench) => compare(pods, bench),
}));

async function compare(pods: number, { folder, pairs, progress }: Bench): Promise<Figure[]> {
  const missing = missingPrograms();
  if (missing.length > 0)
    return [{ name: `${pods} pods`, value: undefined, unit: 'pods/s', note: `not on PATH: ${missing.join(', ')}` }];
  const runs = sides.map((side) => ({ ...side, costs: [] as PlaneCost[] }));
  for (let pair = 0; pair < pairs; pair++) {
    for (const { name, start, costs } of pair % 2 === 0 ? runs : runs.toReversed()) {
      await using plane = await start(mkdtempSync(join(folder, 'plane-')), pods / podsPerNode);
      const cost = await measureRollout(plane, pods);
      costs.push(cost);
      progress(`${name}: ${totals.map(({ of, unit }) => `${of(cost).toFixed(1)} ${unit}`).join(', ')}`);
    }
  }
  const [ours = [], theirs = []] = runs.map(({ costs }) => costs);
  return [...totals, ...details].flatMap((measure): Figure[] => {
    const { title, unit, of } = measure;
    const name = `${pods} pods, ${title}`;
    const note = `upstream: ${median(theirs.map(of)).toFixed(1)}`;
    const figure = { name, value: median(ours.map(of)), unit, note };
    if (!totals.includes(measure)) return [figure];
    // A host's speed drifts, so ratios are taken within a pair.
    const ratios = ours.map((cost, pair) => of(cost) / of(theirs[pair] as PlaneCost));
    const range = [Math.min(...ratios), Math.max(...ratios)].map((ratio) => ratio.toFixed(2)).join(' to ');
    return [figure, { name: `${name}, against upstream`, value: median(ratios), unit: '×', note: range }];
  });
}
