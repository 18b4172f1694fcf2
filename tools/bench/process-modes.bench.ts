import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { checkout } from '../pack/user-project.ts';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import { processTree } from './cluster/process-tree.ts';
import { costIn } from './compare/cost.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';
import { median } from './report/statistics.ts';
import { podsUntilRunning } from './throughput.bench.ts';

const nodes = 10;
const pods = 1_000;

interface Side {
  readonly name: string;
  readonly options: readonly string[];
  readonly build: string;
}

const oneProcess = { name: 'one process', options: ['--bus', 'nats'], build: checkout };
const separate = {
  name: '--processes --node-processes separate',
  options: ['--processes', '--node-processes', 'separate'],
  build: checkout,
};
const shared = {
  name: '--processes --node-processes shared',
  options: ['--processes', '--node-processes', 'shared'],
  build: checkout,
};

const measures = [
  { key: 'startSeconds', title: 'start', unit: 's' },
  { key: 'podsPerSecond', title: 'pod rate', unit: 'pods/s' },
  { key: 'cpuMsPerPod', title: 'CPU time per pod', unit: 'ms' },
  { key: 'megabytes', title: 'memory afterwards', unit: 'MB' },
] as const;

type Run = Record<(typeof measures)[number]['key'], number>;

export const processModes: Benchmark = {
  name: 'process-modes',
  about: `${pods} pods on ${nodes} simulated nodes: in one process, with --processes, and with shared node processes`,
  async run(bench: Bench): Promise<Figure[]> {
    const baseline = bench.against
      ? { ...separate, name: '--processes of the other build', build: bench.against }
      : separate;
    const sides = bench.against ? [baseline, shared] : [oneProcess, baseline, shared];
    const runs = new Map<Side, Run[]>(sides.map((side) => [side, []]));
    const runsOf = (side: Side) => runs.get(side) ?? [];
    for (let round = 0; round < bench.pairs; round++)
      for (const side of round % 2 === 0 ? sides : sides.toReversed()) runsOf(side).push(await rollOut(side, bench));
    return measures.flatMap(({ key, title, unit }) => {
      const valuesOf = (side: Side) => runsOf(side).map((run) => run[key]);
      // A host's speed drifts, so ratios are taken within a round.
      const ratios = valuesOf(shared).map((value, round) => value / (valuesOf(baseline)[round] as number));
      return [
        ...sides.map((side) => figureOf(`${title}: ${side.name}`, valuesOf(side), unit)),
        figureOf(`${title}: shared, against ${baseline.name}`, ratios, '×'),
      ];
    });
  },
};

/** CPU time and memory are those of the launcher, NATS and all services. */
async function rollOut({ name, options, build }: Side, { folder, progress }: Bench): Promise<Run> {
  const flags = ['--containers', 'simulated', '--nodes', String(nodes), ...options];
  await using cluster = await OrreryCluster.up(mkdtempSync(join(folder, 'run-')), flags, build);
  const { seconds, cpuSeconds, megabytes } = await costIn(processTree(cluster.launcherProcessId), async () => {
    const { running } = await podsUntilRunning(cluster.access, pods, []);
    if (running < pods) throw new Error(`only ${running} of ${pods} pods run`);
  });
  progress(`${name}: ${cpuSeconds.toFixed(1)} s of CPU time in ${seconds.toFixed(1)} s, ${megabytes.toFixed(0)} MB`);
  return {
    startSeconds: cluster.upMs / 1000,
    podsPerSecond: pods / seconds,
    cpuMsPerPod: (cpuSeconds * 1000) / pods,
    megabytes,
  };
}

function figureOf(name: string, values: readonly number[], unit: string): Figure {
  return { name, value: median(values), unit, note: values.map((value) => Number(value.toPrecision(3))).join(', ') };
}
