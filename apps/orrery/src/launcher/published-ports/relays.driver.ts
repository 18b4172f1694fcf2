import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { createServer, type Socket } from 'node:net';
import { UsageError } from '@orrery/cluster/basics';
import { errorMessage, splice } from '@orrery/runtime';
import { bindOnHost, listenOnHost } from '../../channels/rootless/host-requests.driver.ts';

/** For each port. Further connections are closed, and the datagrams of further clients dropped. */
const clientsMax = 8192;
const udpIdleMs = 30_000;

/** Carries each connection to a port of the host over one that `connect` makes, until the process exits. Returns the port; 0 asks for a free one. */
export async function relayTcp(address: string, port: number, connect: () => Promise<Socket>): Promise<number> {
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
    client.on('error', () => client.destroy());
    connect().then(
      (upstream) => splice(client, upstream),
      () => client.destroy(),
    );
  });
  server.maxConnections = clientsMax;
  return listenOnHost(server, address, port);
}

/** The same for datagrams. Each client gets a socket of its own, by which responses find it. */
export async function relayUdp(
  address: string,
  port: number,
  target: { readonly host: string; readonly port: number },
): Promise<void> {
  const front = await bindOnHost(address, port);
  const flows = new Map<string, { readonly socket: UdpSocket; readonly idle: NodeJS.Timeout }>();
  // UDP promises no delivery.
  const lose = (): void => undefined;
  front.on('error', lose).on('message', (datagram, client) => {
    const key = `${client.address} ${client.port}`;
    if (!flows.has(key) && flows.size < clientsMax) {
      const socket = createSocket('udp4').on('error', lose);
      const idle = setTimeout(() => flows.delete(key) && socket.close(), udpIdleMs);
      socket.on('message', (response) => idle.refresh() && front.send(response, client.port, client.address));
      flows.set(key, { socket, idle });
    }
    flows.get(key)?.idle.refresh();
    flows.get(key)?.socket.send(datagram, target.port, target.host);
  });
}

/** For `catch`: says why a port of the host cannot be opened. */
export function explaining(address: string, port: number): (cause: { code?: string }) => never {
  return (cause) => {
    const reasons: Record<string, string> = {
      EADDRINUSE: 'another process listens there; stop it, or choose another port',
      EACCES: `choose a port from 1024, or run sudo sysctl -w net.ipv4.ip_unprivileged_port_start=${port}`,
    };
    throw new UsageError(
      `cannot open port ${port} of ${address}: ${reasons[cause.code ?? ''] ?? errorMessage(cause)}`,
      { cause },
    );
  };
}
