import type { ApiClient } from '@orrery/client';
import type { Host } from '@orrery/runtime';
import type { MetricsRegistry } from '../metrics/metrics-registry.ts';
import type { HealthCheck } from '../service.ts';
import type { Part } from '../startup.ts';
import type { MonitoringServer } from './monitoring-server.driver.ts';
import type { ZPagesComponent } from './z-pages.ts';

/** Where a service is watched over HTTPS. Keys and certificates are PEM; those of `clientCertificateAuthority` name the users of clients. */
export interface MonitoringConfig {
  /** One address, or several with commas between them. */
  readonly bindAddress: string;
  readonly port: number;
  readonly certificate: string;
  readonly key: string;
  readonly clientCertificateAuthority: string;
}

/** A service as those see it who watch it. */
export interface MonitoredService {
  /** For `/statusz` and `/flagz`. */
  readonly component?: Pick<ZPagesComponent, 'name' | 'release'>;
  readonly metrics: MetricsRegistry;
  /** Readiness depends on it. */
  readonly check: HealthCheck;
  /** What `/configz` answers; holds no secrets. */
  readonly configuration: object;
  /** Reviews the clients' tokens and rights. */
  readonly api: Pick<ApiClient, 'create'>;
}

/** Serves metrics, health and configuration of a service, where it has a port for that. No service fails for want of it. */
export class Monitoring implements Part {
  private server: MonitoringServer | undefined;

  constructor(
    private config: MonitoringConfig | undefined,
    private readonly service: MonitoredService,
    private readonly host: Host,
  ) {}

  /** Where the port cannot be had, a line in the log says so, and the service goes on without. */
  async start(): Promise<void> {
    const { config, service, host } = this;
    if (config === undefined) return;
    // Loaded only where something listens.
    const { MonitoringServer: Server } = await import('./monitoring-server.driver.ts');
    const server = new Server(config, service, host);
    this.server = server;
    const { bindAddress, port } = config;
    try {
      await server.start();
      host.logger.info('metrics are served', { bindAddress, port: server.port });
    } catch (error) {
      this.server = undefined;
      const problem = (error as NodeJS.ErrnoException).code === 'EADDRINUSE' ? 'the port is taken' : String(error);
      host.logger.warn('metrics are not served', { bindAddress, port, problem });
    }
  }

  async stop(): Promise<void> {
    await this.server?.stop();
  }

  /** For new connections. */
  renewCertificates(config: MonitoringConfig | undefined): void {
    if (config === undefined || this.config === undefined) return;
    this.config = config;
    this.server?.renewCertificates(config);
  }
}
