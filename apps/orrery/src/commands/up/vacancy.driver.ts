import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { clusterLayout, UsageError } from '@orrery/cluster/basics';
import { fitsSocketAddress } from '@orrery/runtime';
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

/** Throws `StartError` where a file is in the way of the data directory, where this user may not create it, or where a relative `--data` alone exceeds a socket's address. */
export function checkDataPath(root: string, data: string | undefined): void {
  if (data !== undefined && !isAbsolute(data) && !fitsSocketAddress(clusterLayout(data).adminSocket))
    throw new StartError(`${data} is too long; choose a shorter path with --data, or an absolute one`);
  let nearest = root;
  while (!existsSync(nearest) && dirname(nearest) !== nearest) nearest = dirname(nearest);
  const advice = 'choose another data directory with --data';
  if (!statSync(nearest).isDirectory()) throw new StartError(`${nearest} is not a directory; ${advice}`);
  if (nearest === root) return;
  try {
    accessSync(nearest, constants.W_OK);
  } catch (cause) {
    throw new StartError(`cannot create ${root}: permission denied in ${nearest}; ${advice}`, { cause });
  }
}
