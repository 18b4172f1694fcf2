import {
  type ApiObserver,
  type ClusterSource,
  clusterSource,
  createInformers,
  type DynamicClient,
  type Informers,
} from '@orrery/client';
import { clientMetrics } from '../metrics/client-metrics.ts';
import { registerLeaderMetrics } from '../metrics/leader-metrics.ts';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import type { MonitoredService } from '../monitoring/monitoring.ts';
import { Monitoring, type MonitoringConfig } from '../monitoring/monitoring.ts';
import type { CertificateHolder, HealthCheck, Measured, ServiceContext } from '../service.ts';
import { Startup } from '../startup.ts';
import { Leadership, type LeadershipOptions } from './leadership.ts';

export interface ManagerOptions {
  /** Whom the service acts as on the bus. */
  readonly user: string;
  /** Path of a kubeconfig: the service then uses that cluster, over HTTPS. */
  readonly kubeconfig?: string | undefined;
  readonly fieldManager?: string;
  /** See `WatchInformerContext`. */
  readonly skipsUnserved?: boolean;
  /** See `InformerContext`. Default: yes; turn it off where users' code reads the informers. */
  readonly sharesObjects?: boolean;
  /** Where `serveMonitoring` listens. */
  readonly monitoring?: MonitoringConfig | undefined;
}

/**
 * What a client of the API server needs, as in controller-runtime's manager: the connection, informers, metrics and leader election. When the
 * application shuts down, it stops every part that was started with `startup`, and closes the connection last.
 */
export class Manager implements Measured, CertificateHolder<Pick<ManagerOptions, 'monitoring'>> {
  readonly metrics: MetricsRegistry;
  readonly startup = new Startup();
  readonly cluster: ClusterSource;
  /** Started by the service, once it has requested all that it needs. */
  readonly informers: Informers;
  private readonly observer: ApiObserver;
  private monitoringConfig: MonitoringConfig | undefined;
  private monitoring: Monitoring | undefined;

  constructor(
    private readonly context: ServiceContext,
    private readonly options: ManagerOptions,
  ) {
    const { user, kubeconfig, fieldManager, monitoring, sharesObjects = true } = options;
    this.metrics = context.metrics ?? new MetricsRegistry();
    this.observer = clientMetrics(this.metrics, context.host.clock, context.apiObserver);
    const source = clusterSource(
      { ...context, ...(fieldManager && { fieldManager }) },
      user,
      kubeconfig,
      this.observer,
    );
    this.cluster = { ...source, sharesObjects };
    this.informers = createInformers({ ...this.cluster, skipsUnserved: options.skipsUnserved });
    this.monitoringConfig = monitoring;
  }

  /** A client that acts as one of the users in `Service.actsAs`. With a kubeconfig there is only that file's user. */
  apiAs(user: string): DynamicClient {
    if (this.options.kubeconfig !== undefined) return this.cluster.api;
    const { fieldManager } = this.options;
    return clusterSource({ ...this.context, ...(fieldManager && { fieldManager }) }, user, undefined, this.observer)
      .api;
  }

  /** This instance as a candidate. Provide it, so that status and `orrery step-down` find it. Its writes must be `guardedBy` its `lease`. */
  leadership(options: Omit<LeadershipOptions, 'identity'>): Leadership {
    const { host, instance } = this.context;
    // A cluster with an adjustable clock has one instance of each service.
    const leadership = new Leadership(this.cluster.api, host, {
      takesOverEarly: true,
      ...options,
      identity: instance,
      renewsInRealTime: true,
    });
    if (options.leaderElect) registerLeaderMetrics(this.metrics, options.lease.name, () => leadership.isLeader);
    return leadership;
  }

  /** Calls `lead` for each term, until the application shuts down. */
  lead(leadership: Leadership, lead: (signal: AbortSignal) => Promise<void>, standBy?: () => void): Promise<void> {
    return this.startup.run({ start: () => leadership.start(lead, standBy), stop: () => leadership.stop() });
  }

  /** Serves `/metrics`, `/healthz` and `/configz`, if `monitoring` is set. `configuration` must contain no secrets. */
  serveMonitoring(check: HealthCheck, configuration: object, component?: MonitoredService['component']): Promise<void> {
    const { api, host } = this.cluster;
    this.monitoring = new Monitoring(
      this.monitoringConfig,
      { metrics: this.metrics, check, configuration, api, component },
      host,
    );
    return this.startup.run(this.monitoring);
  }

  renewCertificates({ monitoring }: Pick<ManagerOptions, 'monitoring'>): void {
    this.monitoringConfig &&= monitoring ?? this.monitoringConfig;
    this.monitoring?.renewCertificates(monitoring);
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }

  onApplicationShutdown(): void {
    this.cluster.close();
  }
}
