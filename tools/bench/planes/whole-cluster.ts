import type { ClusterAccess } from '@orrery/client';
import { OrreryCluster } from '../cluster/orrery-cluster.ts';
import { processTree } from '../cluster/process-tree.ts';
import { startUpstreamCluster } from '../upstream/upstream-cluster.ts';

/** A cluster whose nodes are Ready. */
export interface WholeCluster extends AsyncDisposable {
  readonly access: ClusterAccess;
  readonly startMs: number;
  processIds(): number[];
}

const separate = ['--processes', '--node-processes', 'shared', '--containers', 'simulated'];

/** All services of a built checkout as separate processes, or without one, upstream's control plane with kwok. */
export async function startWholeCluster(
  folder: string,
  nodes: number,
  build: string | undefined,
): Promise<WholeCluster> {
  if (build !== undefined) {
    const ours = await OrreryCluster.up(folder, [...separate, '--nodes', String(nodes)], build);
    return {
      access: ours.access,
      startMs: ours.upMs,
      processIds: () => processTree(ours.launcherProcessId),
      [Symbol.asyncDispose]: () => ours[Symbol.asyncDispose](),
    };
  }
  const begun = performance.now();
  const upstream = await startUpstreamCluster(folder, nodes);
  return {
    access: upstream.access,
    startMs: performance.now() - begun,
    processIds: () => upstream.processIds,
    [Symbol.asyncDispose]: () => upstream[Symbol.asyncDispose](),
  };
}
