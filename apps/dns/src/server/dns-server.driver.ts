import { createSocket, type RemoteInfo, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { type Host, listenAt, type Milliseconds } from '@orrery/runtime';
import { onFreePort, type PortRange, Startup } from '@orrery/service';
import type { Transport } from '../messages/query.ts';
import { framed, unframed } from '../messages/tcp-frames.ts';
import type { QueryMetrics } from '../metrics/query-metrics.ts';
import type { Responder } from './responder.ts';

/** Further connections are closed at once. */
const connectionsMax = 1000;
const idleTimeout: Milliseconds = 10_000;
/** Holds the queries that come while the process is busy; the kernel may grant less. */
const receiveBufferBytes = 4 * 1024 * 1024;

/** Opens the server's ports. */
export interface DnsSockets {
  udp(): Promise<UdpSocket>;
  /** Its connections may be half open. */
  tcp(): Promise<Server>;
}

/** Takes queries over UDP and TCP. */
export class DnsServer {
  /** Known after the start. */
  readonly ports: Record<Transport, number> = { udp: 0, tcp: 0 };
  private readonly startup = new Startup();
  private readonly connections = new Set<Socket>();

  constructor(
    private readonly sockets: DnsSockets,
    private readonly responder: Pick<Responder, 'respond'>,
    private readonly host: Host,
    private readonly metrics: QueryMetrics,
  ) {}

  async start(): Promise<void> {
    this.host.death?.addEventListener('abort', () => void this.stop());
    await this.startup.open(
      () => this.openUdp(),
      (socket) => socket[Symbol.asyncDispose](),
    );
    await this.startup.open(
      () => this.openTcp(),
      (server) => this.closeTcp(server),
    );
  }

  stop(): Promise<void> {
    return this.startup.stop();
  }

  private async openUdp(): Promise<UdpSocket> {
    const socket = await this.sockets.udp();
    socket.on('message', (message, client) => this.answerDatagram(socket, message, client).catch(this.lost));
    socket.on('error', this.lost);
    this.ports.udp = socket.address().port;
    return socket;
  }

  private async openTcp(): Promise<Server> {
    const server = await this.sockets.tcp();
    server.on('connection', (socket) => this.serve(socket).catch(this.lost)).on('error', this.lost);
    server.maxConnections = connectionsMax;
    this.ports.tcp = (server.address() as AddressInfo).port;
    return server;
  }

  private async closeTcp(server: Server): Promise<void> {
    for (const socket of this.connections) socket.destroy();
    await server[Symbol.asyncDispose]();
  }

  private async answerDatagram(socket: UdpSocket, message: Buffer, { port, address }: RemoteInfo): Promise<void> {
    const startedAt = this.host.clock.monotonic();
    const reply = await this.responder.respond(message, 'udp');
    if (!reply) return;
    this.metrics.count(message, reply, 'udp', startedAt);
    socket.send(reply, port, address);
  }

  /** One query after the other, so that a client that does not read piles up nothing. */
  private async serve(socket: Socket): Promise<void> {
    this.connections.add(socket);
    socket.setTimeout(idleTimeout, () => socket.destroy()).on('error', this.lost);
    try {
      for await (const message of unframed(socket)) {
        const startedAt = this.host.clock.monotonic();
        const reply = await this.responder.respond(message, 'tcp');
        if (!reply) return;
        this.metrics.count(message, reply, 'tcp', startedAt);
        await new Promise((written) => socket.write(framed(reply), written));
      }
    } finally {
      this.connections.delete(socket);
      socket.destroy();
    }
  }

  private readonly lost = (error: unknown): void => this.host.logger.debug('query not answered', { error });
}

export function freePortsAt(bindAddress: string, range?: PortRange): DnsSockets {
  return {
    udp: () => onFreePort(range, (port) => udpSocketAt(bindAddress, port)),
    async tcp() {
      const server = createServer({ noDelay: true, allowHalfOpen: true });
      await onFreePort(range, (port) => listenAt(server, { bindAddress, port }));
      return server;
    },
  };
}

async function udpSocketAt(bindAddress: string, port: number): Promise<UdpSocket> {
  const socket = createSocket({
    type: 'udp4',
    recvBufferSize: receiveBufferBytes,
    // Clients have addresses, not names: Node's own look-up would check and defer each reply.
    lookup: (address, _, found) => found(null, address, 4),
  });
  try {
    const listening = once(socket, 'listening');
    socket.bind(port, bindAddress);
    await listening;
  } catch (error) {
    socket.close();
    throw error;
  }
  return socket;
}
