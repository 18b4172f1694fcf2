import type { Server } from 'node:http';
import { type Logger, listenAt } from '@orrery/runtime';
import { ConnectionLimit, createHealthServer } from '@orrery/runtime/http';
import type { HttpPort } from './http-port.ts';

/** Of each port. Its clients are anonymous. */
const connectionsMax = 256;

/** The proxy's HTTP servers in the node's network. */
export class HttpPorts {
  private wanted = new Map<number, HttpPort>();
  private readonly servers = new Map<number, Server>();
  private readonly taken = new Set<number>();

  constructor(
    private readonly networkNamespace: string | undefined,
    private readonly logger: Logger,
  ) {}

  /** Opens these ports and closes all others. A port that is taken is logged, and left alone until `doubt`. */
  async serve(ports: readonly HttpPort[]): Promise<void> {
    this.wanted = new Map(ports.map((one) => [one.port, one]));
    for (const [port, server] of this.servers) {
      if (this.wanted.has(port)) continue;
      this.servers.delete(port);
      server.close().closeAllConnections();
    }
    for (const one of ports) if (!this.servers.has(one.port) && !this.taken.has(one.port)) await this.open(one);
  }

  doubt(): void {
    this.taken.clear();
  }

  stop(): Promise<void> {
    return this.serve([]);
  }

  private async open({ purpose, bindAddress, port }: HttpPort): Promise<void> {
    const server = createHealthServer(({ url = '' }, response) => {
      const {
        status = 404,
        headers = {},
        body = 'not found\n',
      } = this.wanted.get(port)?.answer(url.split('?')[0] ?? '') ?? {};
      const isText = typeof body === 'string';
      const type = isText ? 'text/plain; charset=utf-8' : 'application/json';
      response.writeHead(status, { 'Content-Type': type, 'X-Content-Type-Options': 'nosniff', ...headers });
      response.end(isText ? body : JSON.stringify(body));
    });
    new ConnectionLimit(server, connectionsMax);
    try {
      await listenAt(server, { bindAddress, port, networkNamespace: this.networkNamespace });
      this.servers.set(port, server);
    } catch (error) {
      this.taken.add(port);
      this.logger.warn('port not opened', { purpose, port, error });
    }
  }
}
