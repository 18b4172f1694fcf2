import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Deployment } from '@orrery/api/objects';
import { type ClusterAccess, HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { exampleDeployment } from './cluster/example-objects.ts';
import type { Mode } from './cluster/modes.ts';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import { RunningPods } from './cluster/pod-watch.ts';
import { processorSeconds, processTree } from './cluster/process-tree.ts';
import { profiledRun } from './profile/profiled-run.ts';
import { type Bench, type Benchmark, type Figure, ratioFigure } from './report/figure.ts';
import { missingPrograms, startUpstreamCluster } from './upstream/upstream-cluster.ts';

const nodes = 100;
const few = 1_000;
const many = 10_000;
const limitMs = 600_000;

interface Rollout extends Mode {
  readonly nodes: number;
}

const modes: readonly Rollout[] = [
  { name: 'one process, memory bus', options: ['--bus', 'memory'], nodes },
  { name: 'one process, nats bus', options: ['--bus', 'nats'], nodes },
  // Each node has four processes here: a hundred nodes do not fit on a laptop.
  { name: '--processes, 10 nodes only', options: ['--processes'], nodes: 10 },
];
const podsOfNodeMax = 110;

export const throughput: Benchmark = {
  name: 'throughput',
  about: `one Deployment of ${few} and of ${many} pods on ${nodes} simulated nodes until all run, also with upstream's control plane`,
  async run(bench: Bench): Promise<Figure[]> {
    const figures: Figure[] = [];
    for (const pods of [few, many]) {
      const upstream = await upstreams(pods, bench);
      figures.push(upstream);
      for (const mode of modes) {
        if (pods > mode.nodes * podsOfNodeMax) continue;
        const own = await ours(mode, pods, bench);
        figures.push(own, ratioFigure(`${own.name}, against upstream`, own, upstream));
      }
    }
    return figures;
  },
};

async function ours(mode: Rollout, pods: number, bench: Bench): Promise<Figure> {
  const name = `${pods} pods, ${mode.name}`;
  const options = [...mode.options, '--containers', 'simulated', '--nodes', String(mode.nodes)];
  await using cluster = await OrreryCluster.up(mkdtempSync(join(bench.folder, 'rollout-')), options);
  const work = () => podsUntilRunning(cluster.access, pods, processTree(cluster.launcherProcessId));
  return figure(name, await profiledRun(name, cluster, bench, work), bench);
}

async function upstreams(pods: number, bench: Bench): Promise<Figure> {
  const name = `${pods} pods, upstream's control plane with kwok`;
  const missing = missingPrograms();
  if (missing.length > 0) {
    return { name: figureName(name), value: undefined, unit: 'pods/s', note: `not on PATH: ${missing.join(', ')}` };
  }
  await using cluster = await startUpstreamCluster(join(bench.folder, `upstream-${pods}`), nodes);
  return figure(name, await podsUntilRunning(cluster.access, pods, cluster.processIds), bench);
}

interface Reached {
  readonly wanted: number;
  readonly running: number;
  readonly seconds: number;
  readonly processorSeconds: number;
}

export async function podsUntilRunning(
  access: ClusterAccess,
  wanted: number,
  processIds: readonly number[],
): Promise<Reached> {
  const api = new HttpApiClient(access, new SystemTimers());
  using watch = await RunningPods.follow(access);
  const usedProcessor = () => processIds.reduce((sum, processId) => sum + processorSeconds(processId), 0);
  const usedBefore = usedProcessor();
  const started = performance.now();
  await api.create(Deployment, exampleDeployment('bench', wanted));
  const end = new AbortController();
  const limit = sleep(limitMs, undefined, { signal: end.signal }).catch(() => undefined);
  await Promise.race([watch.until(() => watch.count >= wanted), limit]);
  end.abort();
  const seconds = (performance.now() - started) / 1000;
  api.close();
  return { wanted, running: watch.count, seconds, processorSeconds: usedProcessor() - usedBefore };
}

function figure(
  name: string,
  { wanted, running, seconds, processorSeconds: used }: Reached,
  { progress }: Bench,
): Figure {
  const each = ((used * 1000) / running).toFixed(1);
  const note = `${running} of ${wanted} pods in ${seconds.toFixed(1)} s, ${each} ms of processor time each`;
  progress(`${name}: ${note}`);
  return { name: figureName(name), value: running / seconds, unit: 'pods/s', note };
}

function figureName(name: string): string {
  return `pods a second, Deployment to Running, ${nodes} nodes: ${name}`;
}
