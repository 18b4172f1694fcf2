import type { ClusterLayout } from '@orrery/cluster/basics';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';

/** For a cluster that has just begun with a snapshot: resolves when its pods and Services work as they did, or else with warnings. */
export async function awaitPods({ adminSocket }: Pick<ClusterLayout, 'adminSocket'>): Promise<string[]> {
  const { unready, stale, notices } = await askAdmin(adminSocket, ['initial-pods']);
  return [...unready, ...stale, ...notices];
}
