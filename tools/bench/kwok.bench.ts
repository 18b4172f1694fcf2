import { besideUpstream, type Measure } from './compare/beside-upstream.ts';
import { type Component, components, measureRollout, type PlaneCost } from './planes/measure-rollout.ts';
import { startOurPlane, startUpstreamPlane } from './planes/start-planes.ts';
import type { Benchmark } from './report/figure.ts';

const podsPerNode = 100;

const sum = (values: Record<Component, number>) => Object.values(values).reduce((all, value) => all + value, 0);
const totals: readonly Measure<PlaneCost>[] = [
  { title: 'rate', unit: 'pods/s', of: (cost) => cost.podsPerSecond },
  { title: 'CPU time of a pod', unit: 'ms', of: (cost) => sum(cost.cpuMsPerPod) },
  { title: 'memory', unit: 'MB', of: (cost) => sum(cost.megabytes) },
];
const details = components.flatMap((component): Measure<PlaneCost>[] => [
  { title: `CPU time of a pod in the ${component}`, unit: 'ms', of: (cost) => cost.cpuMsPerPod[component] },
  { title: `memory of the ${component}`, unit: 'MB', of: (cost) => cost.megabytes[component] },
]);
const measures = [...totals, ...details.map((measure) => ({ ...measure, isDetail: true }))];

export const kwokBenchmarks: readonly Benchmark[] = [1_000, 10_000].map((pods) => ({
  name: `kwok-${pods}`,
  about: `a rollout of ${pods} pods by our separate control plane and by upstream's, with kwok as the nodes of both`,
  run: (bench) =>
    besideUpstream({ name: `${pods} pods`, measures, run: (folder, build) => rollOut(pods, folder, build) }, bench),
}));

async function rollOut(pods: number, folder: string, build: string | undefined): Promise<PlaneCost> {
  const nodes = pods / podsPerNode;
  await using plane = await (build ? startOurPlane(folder, nodes, build) : startUpstreamPlane(folder, nodes));
  return await measureRollout(plane, pods);
}
