import { join } from 'node:path';
import { type Mode, modes } from './cluster/modes.ts';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import { type Bench, type Benchmark, type Figure, ratioFigure } from './report/figure.ts';
import { median } from './report/statistics.ts';
import { missingPrograms, startUpstreamCluster } from './upstream/upstream-cluster.ts';

const runs = 5;

export const coldStart: Benchmark = {
  name: 'cold-start',
  about: 'the command `orrery up` with an empty data folder, from its start to a Ready node, for each mode',
  async run(bench: Bench): Promise<Figure[]> {
    const upstream = await measureUpstream(bench);
    const figures = [upstream];
    for (const mode of modes()) {
      const ours = await measure(mode, bench);
      figures.push(ours, ratioFigure(`${ours.name}, against upstream`, ours, upstream));
    }
    return figures;
  },
};

async function measureUpstream({ folder }: Bench): Promise<Figure> {
  const name = "cold start to Ready: upstream's control plane with kwok";
  const missing = missingPrograms();
  if (missing.length > 0) return { name, value: undefined, unit: 'ms', note: `not on PATH: ${missing.join(', ')}` };
  const samples: number[] = [];
  for (let run = 0; run < runs; run++) {
    const started = performance.now();
    await using _cluster = await startUpstreamCluster(join(folder, `upstream-${run}`), 1);
    samples.push(performance.now() - started);
  }
  return { name, value: median(samples), unit: 'ms', note: `median of ${runs}` };
}

async function measure(mode: Mode, { folder, progress }: Bench): Promise<Figure> {
  const name = `cold start to Ready: ${mode.name}`;
  if (mode.obstacle) return { name, value: undefined, unit: 'ms', note: mode.obstacle };
  const samples: number[] = [];
  for (let run = 0; run < runs; run++) {
    await using cluster = await OrreryCluster.up(join(folder, `cold-${run}`), mode.options);
    samples.push(cluster.upMs);
    progress(`${mode.name}: ${Math.round(cluster.upMs)} ms, of which the command says ${cluster.saidMs} ms`);
  }
  const range = [Math.min(...samples), Math.max(...samples)].map(Math.round);
  return { name, value: median(samples), unit: 'ms', note: `median of ${runs}, ${range.join(' to ')}` };
}
