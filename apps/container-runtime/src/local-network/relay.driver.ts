import type { Socket } from 'node:net';
import { dial, type Logger, resetSocket, splice, systemRandom } from '@orrery/runtime';
import { serveHttp } from '../simulated/simulated-http.ts';
import type { SimulatedPod } from '../simulated/simulated-network.ts';
import type { Address, Routes } from './routes.ts';
import type { SocketAgent } from './socket-agent.driver.ts';
import { relayedSource } from './topology.ts';

/** Further connections are reset. */
const connectionsMax = 8192;

/** Carries each connection that a listener has accepted to its destination, and resets it if that fails. */
export class Relay {
  /** With the IP of the pod that made it. */
  private readonly clients = new Map<Socket, string>();

  constructor(
    private readonly routes: Routes,
    private readonly router: SocketAgent,
    private readonly apiServer: () => Address,
    private readonly logger: Logger,
  ) {}

  readonly accept = (client: Socket): void => {
    const { remoteAddress: from = '', localAddress: host = '', localPort: port = 0 } = client;
    const closed = new AbortController();
    this.clients.set(client, from);
    client.on('error', () => client.destroy());
    client.on('close', () => {
      this.clients.delete(client);
      closed.abort();
    });
    this.carry(client, from, { host, port }, closed.signal).catch((error: unknown) => {
      this.logger.debug('connection of a local pod failed', { from, host, port, error });
      resetSocket(client);
    });
  };

  /** A pod that is removed while it is cut off cannot close its own connections. */
  disconnect(podIp: string): void {
    for (const [client, from] of this.clients) if (from === podIp) client.destroy();
  }

  stop(): void {
    for (const client of this.clients.keys()) client.destroy();
  }

  private async carry(client: Socket, from: string, to: Address, closed: AbortSignal): Promise<void> {
    if (this.clients.size > connectionsMax) throw new Error(`more than ${connectionsMax} connections`);
    const destination = this.routes.destination(to, from, systemRandom.next());
    if (destination.kind === 'unreachable') throw new Error('the address is unreachable');
    if (destination.kind === 'simulated') return respond(client, destination.pod, destination.port);
    const { host, port } = destination.kind === 'apiServer' ? this.apiServer() : destination;
    const server = await (destination.kind === 'local'
      ? this.router.connect({ host, port, localAddress: relayedSource(from) }, closed)
      : dial(host, port, closed));
    splice(client, server);
  }
}

async function respond(client: Socket, pod: SimulatedPod, port: number): Promise<void> {
  const incoming = client.iterator({ destroyOnReturn: false });
  await serveHttp(pod, port, { incoming, outgoing: async (bytes) => void client.write(bytes) });
  // The rest of the request is read, or the kernel would reset the connection.
  client.end().resume();
}
