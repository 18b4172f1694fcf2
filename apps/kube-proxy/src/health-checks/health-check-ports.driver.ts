import { createServer, type Server, type ServerResponse } from 'node:http';
import { type Logger, listenAt } from '@orrery/runtime';
import type { HealthCheck } from './health-checks.ts';

/** Answers load balancers on each service's `healthCheckNodePort`: 200 where this node has a ready endpoint, 503 otherwise. */
export class HealthCheckPorts {
  private checks: ReadonlyMap<number, HealthCheck> = new Map();
  private readonly servers = new Map<number, Server>();

  constructor(
    private readonly networkNamespace: string | undefined,
    private readonly isProxyHealthy: () => boolean,
    private readonly logger: Logger,
  ) {}

  /** A port that is taken is logged, and tried again with the next call. */
  async serve(checks: ReadonlyMap<number, HealthCheck>): Promise<void> {
    this.checks = checks;
    for (const [port, server] of this.servers) {
      if (checks.has(port)) continue;
      this.servers.delete(port);
      server.close().closeAllConnections();
    }
    for (const [port, { service }] of checks) {
      if (this.servers.has(port)) continue;
      const server = createServer((_, response) => this.answer(port, response));
      try {
        await listenAt(server, { bindAddress: '0.0.0.0', port, networkNamespace: this.networkNamespace });
        this.servers.set(port, server);
      } catch (error) {
        this.logger.warn('health check port not opened', { ...service, port, error });
      }
    }
  }

  stop(): Promise<void> {
    return this.serve(new Map());
  }

  private answer(port: number, response: ServerResponse): void {
    const check = this.checks.get(port);
    const localEndpoints = check?.local.size ?? 0;
    const serviceProxyHealthy = this.isProxyHealthy();
    response.writeHead(localEndpoints > 0 && serviceProxyHealthy ? 200 : 503, {
      'Content-Type': 'application/json',
      'X-Content-Type-Options': 'nosniff',
      'X-Load-Balancing-Endpoint-Weight': localEndpoints,
    });
    response.end(JSON.stringify({ service: check?.service, localEndpoints, serviceProxyHealthy }));
  }
}
