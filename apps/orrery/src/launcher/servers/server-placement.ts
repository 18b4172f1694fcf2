import { createHmac } from 'node:crypto';
import type { ClusterCertificates, ClusterLauncher } from '@orrery/cluster';
import type { CopyReport, HostPlacement, PeerCopy } from '@orrery/nats-server';
import { invariant, type Milliseconds } from '@orrery/runtime';
import { type AdminTarget, askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { natsRoutePort, natsStandInPort } from '../../channels/hosts/host-ports.ts';
import { ownServer, type ServerNote } from '../../data-directory/server-list.ts';
import { launcherOf } from './server-requests.ts';

/** A report reads all of the server's events. */
const timeout: Milliseconds = 30_000;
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
    copies: others.map((server) => remoteCopy(() => launcherOf(server, certificates(), note.list))),
    formerPeers: numbers.filter((one) => !servers.some(({ number }) => number === one)).map(natsNameOf),
    isShrinking: servers.some(({ state }) => state === 'leaving'),
  };
}

/** Both sides of `/event-copy[/STREAM/SEQUENCE]`, through which servers repair their event streams without NATS. */

/** `launcher` is called for each request, since certificates are renewed. */
export function remoteCopy(launcher: () => AdminTarget): PeerCopy {
  return {
    report: () => askAdmin(launcher(), ['event-copy'], timeout) as Promise<CopyReport>,
    recordsFrom: async (stream, sequence) => {
      const records = (await askAdmin(launcher(), ['event-copy', stream, `${sequence}`], timeout)) as string[];
      return records.map((record) => Buffer.from(record, 'base64'));
    },
  };
}

export async function serveCopy(
  launcher: ClusterLauncher,
  stream?: string,
  sequence?: string,
): Promise<CopyReport | string[]> {
  const [copy] = launcher.storedEvents?.copies.values() ?? [];
  if (!copy) throw new Error('this host has no NATS server');
  if (!stream) return copy.report();
  return (await copy.recordsFrom(stream, Number(sequence))).map((record) => record.toString('base64'));
}
