import type { Call } from '../../command-line/command.ts';
import { type timeoutFlag, timeoutOf } from '../../command-line/timeout-flag.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import { awaitPods } from '../../nodes/volume-data/await-pods.ts';
import { launchCopy } from '../control/start-copy.driver.ts';

/** The second half of `orrery fork` under the Docker driver: the original's container has written the data directory. */
export async function startFork({ values, terminal }: Call<ReturnType<typeof timeoutFlag>>): Promise<void> {
  const target = chosenCluster(values);
  await launchCopy(target, undefined, { timeoutMs: timeoutOf(values) }, terminal);
  if (lastOptions(target)?.containers === 'runc') await awaitPods(target, terminal);
}
