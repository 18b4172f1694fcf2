import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Mode, modes } from './cluster/modes.ts';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import { processTree, proportionalMegabytes } from './cluster/process-tree.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';
import { missingPrograms, startUpstreamCluster } from './upstream/upstream-cluster.ts';

const idleMs = 5_000;

export const idleMemory: Benchmark = {
  name: 'idle-memory',
  about:
    "memory (PSS) of all processes of a one-node cluster, five seconds after Ready, and of upstream's control plane",
  async run(bench: Bench): Promise<Figure[]> {
    const figures: Figure[] = [await measureUpstream(bench)];
    for (const mode of modes()) figures.push(await measure(mode, bench));
    return figures;
  },
};

async function measureUpstream({ folder }: Bench): Promise<Figure> {
  const name = "idle memory: upstream's control plane with kwok";
  const missing = missingPrograms();
  if (missing.length > 0) return { name, value: undefined, unit: 'MB', note: `not on PATH: ${missing.join(', ')}` };
  await using cluster = await startUpstreamCluster(join(folder, 'upstream-idle'), 1);
  await sleep(idleMs);
  const value = cluster.processIds.reduce((sum, processId) => sum + proportionalMegabytes(processId), 0);
  return { name, value, unit: 'MB', note: `${cluster.processIds.length} processes` };
}

async function measure(mode: Mode, { folder, progress }: Bench): Promise<Figure> {
  const name = `idle memory: ${mode.name}`;
  if (mode.obstacle) return { name, value: undefined, unit: 'MB', note: mode.obstacle };
  await using cluster = await OrreryCluster.up(join(folder, 'idle'), mode.options);
  await sleep(idleMs);
  const sizes = processTree(cluster.launcherProcessId).map(proportionalMegabytes);
  const value = sizes.reduce((sum, size) => sum + size, 0);
  progress(`${mode.name}: ${sizes.map(Math.round).join(' + ')} MB`);
  return { name, value, unit: 'MB', note: `${sizes.length} processes` };
}
