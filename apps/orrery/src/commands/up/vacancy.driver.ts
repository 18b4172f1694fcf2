import { UsageError } from '@orrery/cluster/basics';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { contentsOf } from '../../data-directory/cluster-entries.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { isRepeat } from '../../drivers/create-cluster.driver.ts';
import { StartError } from '../../drivers/native/launch.driver.ts';
import { placeOf } from './announce.driver.ts';
import { commandOn } from './greeting.ts';

export async function checkVacant(cluster: Cluster, ephemeral: boolean): Promise<void> {
  const { root } = cluster;
  if (isRepeat(root)) return;
  if (await isRunning(cluster.adminSocket)) {
    const [status, down] = ['status', 'down'].map((verb) => commandOn(placeOf(cluster), verb));
    throw new StartError(`a cluster is running from ${root} already; ${status} shows it, ${down} stops it`);
  }
  if (ephemeral && contentsOf(root).length > 0) {
    throw new UsageError(
      `--ephemeral would delete ${root}, which is not empty; choose another name or directory, or none`,
    );
  }
}
