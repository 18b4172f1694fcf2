import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer, isIPv6, type Server, type Socket } from 'node:net';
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
const lowPortMax = 1023;

/** Ports of this host that lead into the container. While there is no link, their connections are closed. */
export class HostPorts {
  link: Link | undefined;

  /** `to`: a Unix socket or a TCP port in the container. Rejects as `server.listen` fails. */
  async open(address: string, port: number, to: string | number): Promise<OpenPort> {
    const carry = this.carrier(to);
    const server = await listening(address, port, (bound) =>
      createServer({ noDelay: true, allowHalfOpen: true }, (client) =>
        bound === address || client.localAddress === address ? carry(client) : client.resetAndDestroy(),
      ).listen(port, bound),
    );
    server.maxConnections = clientsMax;
    return { port: (server.address() as AddressInfo).port, close: () => server.close() };
  }

  /** Each client gets a stream of its own, by which responses find it. */
  async openUdp(address: string, port: number, to: number): Promise<OpenPort> {
    const front = await listening(address, port, (bound) =>
      createSocket(isIPv6(address) ? 'udp6' : 'udp4').bind(port, bound),
    );
    // A datagram does not show where it was sent to. The kernel drops those from elsewhere that claim to be from loopback.
    const isWidened = front.address().address !== address && wildcardFor(address) !== undefined;
    const flows = new Map<string, { readonly stream: Duplex; readonly idle: NodeJS.Timeout }>();
    // UDP promises no delivery.
    front.on('error', () => undefined);
    front.on('message', (datagram, client) => {
      if (isWidened && !isLoopback(client.address)) return;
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

/** macOS lets users open a low port only on all addresses. Where that stands in for loopback, the caller must turn away other hosts. */
async function listening<T extends Server | UdpSocket>(
  address: string,
  port: number,
  listen: (address: string) => T,
): Promise<T> {
  const listener = listen(address);
  try {
    return await once(listener, 'listening').then(() => listener);
  } catch (cause) {
    listener.close();
    // The container explains this code with a sysctl of Linux.
    if ((cause as NodeJS.ErrnoException).code !== 'EACCES' || process.platform === 'linux') throw cause;
    const wildcard = port <= lowPortMax && wildcardFor(address);
    if (wildcard) return listening(wildcard, port, listen);
    throw new Error('this system does not let you open it; choose another port or address', { cause });
  }
}

function wildcardFor(address: string): string | undefined {
  if (!isLoopback(address)) return undefined;
  return isIPv6(address) ? '::' : '0.0.0.0';
}

function isLoopback(address: string): boolean {
  return /^(127\.|::1$)/.test(address);
}
