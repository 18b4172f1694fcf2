import type { ClusterLayout } from '@orrery/cluster/basics';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** For a cluster that has just begun with a snapshot: resolves when its pods and Services work as they did, or warns. */
export async function awaitPods(
  { adminSocket }: Pick<ClusterLayout, 'adminSocket'>,
  terminal: Terminal,
): Promise<void> {
  const { unready, stale, notices } = await askAdmin(adminSocket, ['initial-pods']);
  for (const warning of [...unready, ...stale, ...notices]) terminal.warn(warning);
}
