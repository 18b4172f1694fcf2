import { createHmac } from 'node:crypto';
import type { ClusterCertificates, HostPlacement } from '@orrery/cluster';
import { invariant } from '@orrery/runtime';
import { natsRoutePort, natsStandInPort } from '../../channels/hosts/host-ports.ts';
import { ownServer, type ServerNote } from '../../data-directory/server-list.ts';
import { remoteCopy } from './remote-copy.ts';
import { launcherOf } from './server-requests.ts';

export const natsNameOf = (number: number): string => `nats-${number}`;

/** Of a server that has not been removed. */
export function placementOf(note: ServerNote, certificates: () => ClusterCertificates): HostPlacement {
  const { broker } = certificates();
  const own = ownServer(note);
  invariant(own !== undefined && broker !== undefined, 'a server is in its list, and runs NATS');
  const { servers, lastNumber, routeId } = note.list;
  const numbers = Array.from({ length: lastNumber }, (_, index) => index + 1);
  const others = servers.filter((server) => server !== own);
  const password = createHmac('sha256', broker.authority.key).update(`routes ${routeId}`).digest('hex');
  return {
    name: natsNameOf(own.number),
    address: own.address,
    routePort: natsRoutePort,
    standInPort: natsStandInPort,
    password: servers.length > 1 ? password : undefined,
    peers: others.map(({ number, address }) => ({ name: natsNameOf(number), address })),
    copies: others.map((server) => remoteCopy(() => launcherOf(server, certificates()))),
    formerPeers: numbers.filter((one) => !servers.some(({ number }) => number === one)).map(natsNameOf),
    isShrinking: servers.some(({ state }) => state === 'leaving'),
  };
}
