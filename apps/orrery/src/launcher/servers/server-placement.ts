import { createHmac } from 'node:crypto';
import type { ClusterCertificates, HostPlacement } from '@orrery/cluster';
import { invariant } from '@orrery/runtime';
import { natsRoutePort, natsStandInPort } from '../../hosts/host-ports.ts';
import { ownServer, type ServerNote } from '../../hosts/server-note.driver.ts';

export const natsNameOf = (number: number): string => `nats-${number}`;

/** Of a server that has not been removed. */
export function placementOf(note: ServerNote, { broker }: ClusterCertificates): HostPlacement {
  const own = ownServer(note);
  invariant(own !== undefined && broker !== undefined, 'a server is in its list, and runs NATS');
  const { servers, lastNumber, routeId } = note.list;
  const numbers = Array.from({ length: lastNumber }, (_, index) => index + 1);
  const password = createHmac('sha256', broker.authority.key).update(`routes ${routeId}`).digest('hex');
  return {
    name: natsNameOf(own.number),
    address: own.address,
    routePort: natsRoutePort,
    standInPort: natsStandInPort,
    password: servers.length > 1 ? password : undefined,
    peers: servers
      .filter((server) => server !== own)
      .map(({ number, address }) => ({ name: natsNameOf(number), address })),
    formerPeers: numbers.filter((one) => !servers.some(({ number }) => number === one)).map(natsNameOf),
    isShrinking: servers.some(({ state }) => state === 'leaving'),
  };
}
