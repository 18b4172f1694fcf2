import type { Call } from '../../command-line/command.ts';
import { type timeoutFlag, timeoutOf } from '../../command-line/timeout-flag.ts';
import { chosenCluster, lastOptions } from '../../data-directory/known-clusters.driver.ts';
import type { RunOptions } from '../../launcher/run-cluster.driver.ts';
import { awaitPods } from '../../nodes/volume-data/await-pods.ts';
import { launchCopy } from '../control/start-copy.driver.ts';

/** The second half of `orrery fork` under the Docker driver: the original's container has written the data directory. */
export async function startFork({ values, terminal }: Call<ReturnType<typeof timeoutFlag>>): Promise<void> {
  const target = chosenCluster(values);
  const options = lastOptions(target) as RunOptions;
  await launchCopy(target, options, undefined, timeoutOf(values), terminal);
  if (options.containers === 'runc') for (const warning of await awaitPods(target)) terminal.warn(warning);
}
