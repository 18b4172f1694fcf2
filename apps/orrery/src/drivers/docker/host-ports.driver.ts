import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer, isIPv6, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { splice } from '@orrery/runtime';
import { receiveDatagrams, sendDatagram } from '../../channels/container-link/frames.driver.ts';
import type { LinkRequest } from '../../channels/container-link/link-requests.ts';
import type { Link } from './link.driver.ts';

export interface OpenPort {
  readonly port: number;
  close(): void;
}

/** For each port. Further connections are closed, and the datagrams of further clients dropped. */
const clientsMax = 8192;
const udpIdleMs = 30_000;

/** Ports of this host that lead into the container. While there is no link, their connections are closed. */
export class HostPorts {
  link: Link | undefined;

  /** `to`: a Unix socket or a TCP port in the container. Rejects as `server.listen` fails. */
  async open(address: string, port: number, to: string | number): Promise<OpenPort> {
    const server = createServer({ noDelay: true, allowHalfOpen: true }, this.carrier(to));
    server.maxConnections = clientsMax;
    await once(server.listen(port, address), 'listening');
    return { port: (server.address() as AddressInfo).port, close: () => server.close() };
  }

  /** Each client gets a stream of its own, by which responses find it. */
  async openUdp(address: string, port: number, to: number): Promise<OpenPort> {
    const front = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
    await once(front.bind(port, address), 'listening');
    const flows = new Map<string, { readonly stream: Duplex; readonly idle: NodeJS.Timeout }>();
    // UDP promises no delivery.
    front.on('error', () => undefined);
    front.on('message', (datagram, client) => {
      const key = `${client.address} ${client.port}`;
      const stream =
        flows.has(key) || flows.size >= clientsMax ? undefined : this.stream({ kind: 'datagrams', port: to });
      if (stream) {
        const idle = setTimeout(() => stream.destroy(), udpIdleMs);
        flows.set(key, { stream, idle });
        const respond = (response: Buffer) => idle.refresh() && front.send(response, client.port, client.address);
        void receiveDatagrams(stream, respond).then(() => flows.delete(key) && clearTimeout(idle));
      }
      const flow = flows.get(key);
      if (flow?.idle.refresh()) sendDatagram(flow.stream, datagram);
    });
    return { port: front.address().port, close: () => front.close() };
  }

  carrier(to: string | number): (client: Socket) => void {
    return (client) => {
      client.on('error', () => client.destroy());
      const stream = this.stream({ kind: 'connect', to });
      if (stream) splice(client, stream);
      else client.destroy();
    };
  }

  /** A rejected stream closes, which is all that its client can learn. */
  private stream(request: LinkRequest): Duplex | undefined {
    if (!this.link?.isOpen) return undefined;
    const { stream, accepted } = this.link.open(request);
    accepted.catch(() => stream.destroy());
    return stream;
  }
}
