import { APIService } from '@orrery/api/objects';
import { type ClusterSource, CoalescedSync, createInformers, type Informers } from '@orrery/client';
import { type CertificateHolder, type HealthCheck, Startup } from '@orrery/service';
import { MetricsApi } from './metrics-api/metrics-api.ts';
import { MetricsListener } from './metrics-api/metrics-listener.driver.ts';
import { apiServiceKey, register, unregister } from './metrics-api/registration.ts';
import type { MetricsServerConfig } from './metrics-server-config.ts';
import { scrapeKubelet } from './usage/kubelet-scrape.driver.ts';
import { NodeUsages } from './usage/node-usages.ts';

/** Serves the metrics API, and is registered for it as long as no other server is. */
export class MetricsServer implements HealthCheck, CertificateHolder<MetricsServerConfig> {
  readonly checkName = 'metrics API';
  private readonly startup = new Startup();
  private readonly informers: Informers;
  private readonly listener: MetricsListener;

  constructor(
    private config: MetricsServerConfig,
    private readonly source: ClusterSource,
  ) {
    this.informers = createInformers(source);
    const usages = new NodeUsages((node) => scrapeKubelet(node, this.config), source.host);
    this.listener = new MetricsListener(config, new MetricsApi(source.api, usages));
  }

  async onApplicationBootstrap(): Promise<void> {
    const { source, startup, listener } = this;
    const { api } = source;
    const { timers, logger } = source.host;
    const registrations = this.informers.for(APIService, { fieldSelector: `metadata.name=${apiServiceKey.name}` });
    const current = () => registrations.lister.get(apiServiceKey);
    const sync = new CoalescedSync(() => register(api, current(), this.config.address, listener.port), timers, logger);
    await startup.run({ stop: () => source.close() });
    await startup.open(
      () => listener.start(),
      () => listener.stop(),
    );
    await startup.run(this.informers);
    await startup.run({
      stop: () =>
        unregister(api, current()).catch((error: unknown) => logger.warn('metrics API stays registered', { error })),
    });
    await startup.run(sync);
    await startup.run(registrations.onChange(() => sync.request()));
    sync.request();
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }

  renewCertificates(config: MetricsServerConfig): void {
    this.config = config;
    this.listener.renewCertificates(config);
  }

  health(): string | undefined {
    return this.informers.problem;
  }
}
