import { CoalescedSync, withCause } from '@orrery/client';
import type { controlv1 } from '@orrery/proto';
import type { Manager, TrafficCarrier } from '@orrery/service';
import type { DnsCaches } from './dns-caches.ts';
import type { DnsConfig } from './dns-config.ts';
import type { Forwarder } from './forwarding/forwarder.ts';
import { publishKubeDns } from './kube-dns/publish-kube-dns.ts';
import type { DnsServer } from './server/dns-server.driver.ts';
import type { Responder } from './server/responder.ts';

/** Starts the name server: caches first, then its ports, then the objects that lead to them, so that no pod is told that a service does not exist. */
export class ClusterDns implements TrafficCarrier {
  readonly checkName = 'names';

  constructor(
    private readonly config: DnsConfig,
    private readonly manager: Manager,
    private readonly caches: DnsCaches,
    private readonly forwarder: Forwarder,
    private readonly responder: Responder,
    private readonly server: DnsServer,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { config, forwarder, responder, server } = this;
    const { cluster, informers, startup } = this.manager;
    const { services, slices, settings, listers } = this.caches;
    const { api, host } = cluster;
    const publishing = new CoalescedSync(
      (triggers) =>
        publishKubeDns(withCause(api, { controller: 'dns', triggers }), listers, { ...config, ports: server.ports }),
      host.timers,
      host.logger,
    );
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

  catchUpWith({ endpointSlicesRevision }: controlv1.CatchUp): Promise<void> {
    return this.caches.slices.caughtUp(String(endpointSlicesRevision), this.manager.startup.signal);
  }

  health(): string | undefined {
    return this.manager.informers.problem;
  }
}
