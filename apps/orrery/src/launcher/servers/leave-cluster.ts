import { Node } from '@orrery/api/objects';
import { clusterLayout } from '@orrery/cluster';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { within } from '../../channels/admin/wait-timeout.ts';
import type { Server } from '../../data-directory/server-list.ts';
import { withApi } from '../node-bootstrap/cluster-discovery.ts';
import { accessOf } from '../node-bootstrap/node-credentials.ts';
import type { ServerRoster } from './server-roster.ts';

const cleanUpTimeoutMs = 30_000;

/** Stops a running server that learns of its removal, as at the end of a partition. It does not throw. */
export async function leaveCluster(
  roster: ServerRoster,
  own: Pick<Server, 'node' | 'address'>,
  apiPort: number,
): Promise<void> {
  const { root, host } = roster.parts;
  const { logger, timers } = host;
  logger.error('this server was removed from its cluster, and stops');
  await within(unregister(roster, own, apiPort), 'the other servers', cleanUpTimeoutMs, timers).catch(
    (error: unknown) => logger.warn('its Node may be left; orrery host remove deletes it', { error }),
  );
  await askAdmin(clusterLayout(root).adminSocket, ['leave']).catch((error: unknown) =>
    logger.error('not stopped', { error }),
  );
}

/** Its kubelet may have registered again. A Node with another address is its successor's. */
async function unregister(
  { parts, note }: ServerRoster,
  { node, address }: Pick<Server, 'node' | 'address'>,
  apiPort: number,
): Promise<void> {
  await parts.launcher.allUnits.find(({ service }) => service === 'kubelet')?.stop();
  const { authority, admin: client } = parts.certificates();
  const key = { namespace: '', name: node };
  const others = note.list.servers;
  if (others.some((server) => server.node === node)) return;
  const attempts = others.map((other) => {
    const access = accessOf({
      server: `https://${other.address}:${apiPort}`,
      authority: authority.certificate,
      node,
      client,
    });
    return withApi(access, parts.host.timers, async (api) => {
      const found = await api.get(Node, key);
      if (found?.status.addresses?.some((one) => one.address === address))
        await api.delete(Node, key, { preconditions: { uid: found.metadata.uid } });
    });
  });
  await Promise.any(attempts);
}
