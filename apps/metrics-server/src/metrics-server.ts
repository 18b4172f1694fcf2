import { metricsVersions } from '@orrery/api/metrics';
import { APIService, EndpointSlice } from '@orrery/api/objects';
import { CoalescedSync, createInformers, withCause } from '@orrery/client';
import { deleteSingleServerSlice, type HealthCheck, type Manager } from '@orrery/service';
import type { MetricsListener } from './metrics-api/metrics-listener.driver.ts';
import { apiServiceKey, register, serviceKey, unregister } from './metrics-api/registration.ts';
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
    const place = { advertiseAddress: this.config.address, serverNode: this.config.serverNode };
    // API servers delete the slice of a server that was cut off.
    const watches = createInformers({ api, host: cluster.host });
    const slices = place.serverNode ? watches.for(EndpointSlice, { namespace: serviceKey.namespace }) : undefined;
    const sync = new CoalescedSync(
      async (triggers) => {
        const client = withCause(api, { controller: 'metrics-server', triggers });
        for (const { version, current } of registrations)
          await register(client, version, current(), place, listener.port);
        if (slices) await deleteSingleServerSlice(client, slices.lister, serviceKey, place);
      },
      timers,
      logger,
    );
    await startup.open(
      () => listener.start(),
      () => listener.stop(),
    );
    await startup.run(informers);
    await startup.run(watches);
    // With several servers, the others go on serving the API.
    for (const { current } of place.serverNode ? [] : registrations)
      await startup.run({
        stop: () =>
          unregister(api, current()).catch((error: unknown) => logger.warn('metrics API stays registered', { error })),
      });
    await startup.run(sync);
    if (slices) await startup.run(slices.onChange(() => sync.request()));
    for (const { informer } of registrations) await startup.run(informer.onChange(() => sync.request()));
    sync.request();
  }

  health(): string | undefined {
    return this.manager.informers.problem;
  }
}
