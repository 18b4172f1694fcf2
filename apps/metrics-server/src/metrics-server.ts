import { metricsVersions } from '@orrery/api/metrics';
import { APIService } from '@orrery/api/objects';
import { CoalescedSync, withCause } from '@orrery/client';
import type { HealthCheck, Manager } from '@orrery/service';
import type { MetricsListener } from './metrics-api/metrics-listener.driver.ts';
import { apiServiceKey, register, unregister } from './metrics-api/registration.ts';
import type { MetricsServerConfig } from './metrics-server-config.ts';

/** Serves the metrics API, and is registered for it as long as no other server is. */
export class MetricsServer implements HealthCheck {
  readonly checkName = 'metrics API';

  constructor(
    private readonly config: MetricsServerConfig,
    private readonly manager: Manager,
    private readonly listener: MetricsListener,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { listener } = this;
    const { cluster, informers, startup } = this.manager;
    const { api } = cluster;
    const { timers, logger } = cluster.host;
    const registrations = metricsVersions(this.config).map((version) => {
      const key = apiServiceKey(version);
      const informer = informers.for(APIService, { fieldSelector: `metadata.name=${key.name}` });
      return { version, informer, current: () => informer.lister.get(key) };
    });
    const sync = new CoalescedSync(
      async (triggers) => {
        const client = withCause(api, { controller: 'metrics-server', triggers });
        for (const { version, current } of registrations)
          await register(client, version, current(), this.config.address, listener.port);
      },
      timers,
      logger,
    );
    await startup.open(
      () => listener.start(),
      () => listener.stop(),
    );
    await startup.run(informers);
    for (const { current } of registrations)
      await startup.run({
        stop: () =>
          unregister(api, current()).catch((error: unknown) => logger.warn('metrics API stays registered', { error })),
      });
    await startup.run(sync);
    for (const { informer } of registrations) await startup.run(informer.onChange(() => sync.request()));
    sync.request();
  }

  health(): string | undefined {
    return this.manager.informers.problem;
  }
}
