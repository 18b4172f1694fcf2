import { APIService } from '@orrery/api/objects';
import { BusApiClient, CoalescedSync, createInformers, type Informers } from '@orrery/client';
import {
  type CertificateHolder,
  type HealthCheck,
  metricsServerUser,
  type ServiceContext,
  Startup,
} from '@orrery/service';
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
  private readonly api: BusApiClient;
  private readonly informers: Informers;
  private readonly listener: MetricsListener;

  constructor(
    private config: MetricsServerConfig,
    private readonly context: ServiceContext,
  ) {
    const { bus, subjects, host } = context;
    this.api = new BusApiClient(bus, subjects, metricsServerUser, { timers: host.timers });
    this.informers = createInformers({ api: this.api, bus, subjects, host });
    const usages = new NodeUsages((node) => scrapeKubelet(node, this.config), host);
    this.listener = new MetricsListener(config, new MetricsApi(this.api, usages));
  }

  async onApplicationBootstrap(): Promise<void> {
    const { api, startup, listener } = this;
    const { timers, logger } = this.context.host;
    const registrations = this.informers.for(APIService, { fieldSelector: `metadata.name=${apiServiceKey.name}` });
    const current = () => registrations.lister.get(apiServiceKey);
    const sync = new CoalescedSync(() => register(api, current(), this.config.address, listener.port), timers, logger);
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
