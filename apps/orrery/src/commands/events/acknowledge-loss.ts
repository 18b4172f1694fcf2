import { unionOf } from '@orrery/bus';
import { errorMessage } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { AdminError } from '../../channels/admin/verb-requests.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Each server records the loss for itself. */
export async function acknowledgeLoss(
  { adminSocket, root }: Cluster,
  stream: string,
  terminal: Terminal,
): Promise<void> {
  const request = ['acknowledge-loss', stream] as const;
  const own = await askAdmin(adminSocket, request, responseTimeoutMs);
  const servers = new ClusterHosts(root).others().filter(({ isServer }) => isServer);
  const others = servers.map((server) =>
    server.ask(request, responseTimeoutMs).catch((error: unknown) => {
      terminal.warn(
        `${server.node} may still report the loss; repeat this command when it runs: ${errorMessage(error)}`,
      );
      return [];
    }),
  );
  const sequences = unionOf([own, ...(await Promise.all(others))].flat());
  if (sequences.length === 0)
    throw new AdminError(`the stream "${stream}" has no unacknowledged loss; orrery status names those that have`);
  const ranges = sequences.map(({ from, to }) => `from #${from} to #${to}`).join(', ');
  terminal.result({ stream, sequences }, `acknowledged that the stream ${stream} has lost events ${ranges}`);
}
