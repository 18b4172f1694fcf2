import { ConfigMap, EndpointSlice, Service } from '@orrery/api/objects';
import { type ClusterSource, CoalescedSync, type Informers } from '@orrery/client';
import { Startup } from '@orrery/service';
import type { DnsConfig } from './dns-config.ts';
import { Forwarder } from './forwarding/forwarder.ts';
import { kubeDnsKey, publishKubeDns } from './kube-dns/publish-kube-dns.ts';
import { DnsServer } from './server/dns-server.driver.ts';
import { Responder } from './server/responder.ts';
import { ClusterZone, serviceIndexes, sliceIndexes } from './zone/cluster-zone.ts';

/** Starts the name server: caches first, then its ports, then the objects that lead to them, so that no pod is told that a service does not exist. */
export class ClusterDns {
  readonly checkName = 'names';
  private readonly startup = new Startup();

  constructor(
    private readonly config: DnsConfig,
    private readonly source: ClusterSource,
    private readonly informers: Informers,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { config, source, informers, startup } = this;
    const { api, host } = source;
    const services = informers.for(Service, { indexes: serviceIndexes });
    const slices = informers.for(EndpointSlice, { indexes: sliceIndexes });
    const fieldSelector = `metadata.namespace=${kubeDnsKey.namespace},metadata.name=${kubeDnsKey.name}`;
    const settings = informers.for(ConfigMap, { fieldSelector });
    const known = { services: services.lister, slices: slices.lister };
    const forwarder = new Forwarder(config, host, startup.signal);
    const responder = new Responder(new ClusterZone(config, known), forwarder, host.random);
    const server = new DnsServer(config.bindAddress, responder, host);
    const publishing = new CoalescedSync(
      () => publishKubeDns(api, known, { ...config, ports: server.ports }),
      host.timers,
      host.logger,
    );
    await startup.run({ stop: () => source.close() });
    await startup.run(informers);
    await startup.run(settings.onChange(({ current }) => forwarder.configure(current?.data ?? {})));
    await startup.run(server);
    await startup.run(publishing);
    const changed = (): void => {
      responder.kept.clear();
      publishing.request();
    };
    await startup.run(services.onChange(changed));
    await startup.run(slices.onChange(changed));
    publishing.request();
    // A refusal is logged and tried again. It does not hold up the start: its cause may be a webhook whose pod is still to run.
    await publishing.settled();
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }

  health(): string | undefined {
    return this.informers.problem;
  }
}
