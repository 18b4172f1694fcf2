import { clusterLayout, runSharedProcess } from '@orrery/cluster';

/** Never resolves: the process exits on a signal. */
export function runSimulatedNodes(root: string): Promise<void> {
  runSharedProcess(clusterLayout(root));
  return new Promise(() => undefined);
}
