import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { SystemClock, SystemTimers } from '@orrery/runtime';
import type { MetricsRegistry } from '@orrery/service';
import type { Credentials, Sessions } from './access/sessions.ts';
import type { Endpoint } from './endpoint/index.ts';
import type { DashboardSite, SiteParts } from './http/dashboard-site.driver.ts';

const connectionsMax = 1024;

/** The dashboard's port. Everything else is loaded by the first request. */
export class DashboardServer {
  private readonly server = createServer();
  private readonly sockets = new Set<Socket>();
  private sessions: Promise<Sessions> | undefined;
  private site: Promise<DashboardSite> | undefined;

  constructor(private readonly parts: SiteParts) {
    this.server.maxConnections = connectionsMax;
    this.server.on('connection', (socket) => {
      this.sockets.add(socket);
      socket.on('error', () => socket.destroy()).on('close', () => this.sockets.delete(socket));
    });
    this.server.on('request', (request, response) => this.serve(request, (site) => site.respond(request, response)));
    this.server.on('upgrade', (request, socket, head) =>
      this.serve(request, (site) => site.upgrade(request, socket, head)),
    );
  }

  /** Counts requests and connections in `registry` from now on. A WebSocket is a connection only. */
  measureIn(registry: MetricsRegistry): this {
    const requests = registry.counter({
      name: 'orrery_dashboard_requests_total',
      help: 'HTTP requests that the dashboard has responded to.',
      labels: ['code'],
    });
    this.server.prependListener('request', (_, response: ServerResponse) =>
      response.on('finish', () => requests.of(String(response.statusCode)).add()),
    );
    registry.computed('gauge', { name: 'orrery_dashboard_connections', help: 'Open connections of browsers.' }, () => [
      [[], this.sockets.size],
    ]);
    return this;
  }

  /** Port 0 picks a free one. */
  async listen(port = 0, address = '127.0.0.1'): Promise<void> {
    await once(this.server.listen(port, address), 'listening');
  }

  /** `http://127.0.0.1:8001`. */
  get origin(): string {
    const { address, port } = this.server.address() as AddressInfo;
    const name = ['0.0.0.0', '::'].includes(address) ? '127.0.0.1' : address;
    return `http://${name.includes(':') ? `[${name}]` : name}:${port}`;
  }

  /** An address that signs in one browser, once. The token is in the fragment, which reaches no log and no link preview. */
  async signInUrl(credentials: Credentials, path = '/'): Promise<string> {
    return `${this.origin}${path}#token=${(await this.loadSessions()).issueToken(credentials)}`;
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.server.close(resolve));
    (await this.sessions)?.close();
    for (const socket of this.sockets) socket.destroy();
    await closed;
  }

  private serve({ socket }: { readonly socket: Socket }, work: (site: DashboardSite) => Promise<void>): void {
    this.site ??= this.loadSite();
    this.site.then(work).catch((error) => {
      this.parts.host.logger.error('dashboard request failed', { error });
      socket.destroy();
    });
  }

  private loadSessions(): Promise<Sessions> {
    this.sessions ??= import('./access/sessions.ts').then(
      ({ Sessions }) => new Sessions(new SystemClock(), new SystemTimers()),
    );
    return this.sessions;
  }

  private async loadSite(): Promise<DashboardSite> {
    const { DashboardSite } = await import('./http/dashboard-site.driver.ts');
    const { endpoints } = await import('./endpoints.ts');
    return new DashboardSite(
      this.parts,
      await this.loadSessions(),
      new Map<string, Endpoint>(Object.entries(endpoints)),
    );
  }
}
