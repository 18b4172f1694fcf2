import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterAccess } from '@orrery/client';
import { runProgram } from '../cluster/child-process.ts';
import { commandOf, OrreryCluster } from '../cluster/orrery-cluster.ts';
import { processTree } from '../cluster/process-tree.ts';
import { UpstreamControlPlane } from '../upstream/upstream-control-plane.ts';

/** A control plane, and what an administrator does with its data. */
export interface StoringCluster extends AsyncDisposable {
  access(): ClusterAccess;
  processIds(): number[];
  /** Stops all processes, and starts them again. */
  restart(): Promise<void>;
  backUp(): Promise<void>;
  /** Stops all processes, and starts them on the backup alone. */
  restore(): Promise<void>;
}

/** Of a built checkout, or without one, upstream's. */
export function startStoringCluster(folder: string, build: string | undefined): Promise<StoringCluster> {
  return build === undefined ? startUpstream(folder) : startOrrery(folder, build);
}

async function startOrrery(folder: string, build: string): Promise<StoringCluster> {
  const [data, backup] = [join(folder, 'data'), join(folder, 'backup')];
  const orrery = async (...args: string[]) =>
    void (await runProgram(process.execPath, [commandOf(build), ...args, '--data', data]));
  const cluster = await OrreryCluster.up(data, ['--containers', 'simulated'], build);
  return {
    access: () => cluster.access,
    processIds: () => processTree(cluster.launcherProcessId),
    async restart() {
      await orrery('down');
      await orrery('up');
    },
    backUp: () => orrery('backup', backup),
    async restore() {
      await orrery('down');
      rmSync(data, { recursive: true });
      await orrery('restore', backup);
      await orrery('up', '--port=0');
    },
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

async function startUpstream(folder: string): Promise<StoringCluster> {
  const [data, backup] = [join(folder, 'etcd'), join(folder, 'backup')];
  const plane = await UpstreamControlPlane.start(folder);
  await plane.startControllers({ 'leader-elect': 'false' });
  const snapshot = async (...args: string[]) => void (await runProgram('etcdctl', ['snapshot', ...args]));
  return {
    access: () => plane.access,
    processIds: () => plane.processIds,
    restart: () => plane.restart(),
    backUp: () => snapshot('save', backup, `--endpoints=${plane.etcdUrl}`),
    restore: () =>
      plane.restart(async () => {
        rmSync(data, { recursive: true });
        await snapshot('restore', backup, `--data-dir=${data}`);
      }),
    [Symbol.asyncDispose]: () => plane[Symbol.asyncDispose](),
  };
}
