import { ClusterZone } from '@orrery/api/routing';
import type { Manager } from '@orrery/service';
import { DnsCaches } from './dns-caches.ts';
import type { DnsConfig } from './dns-config.ts';
import { Forwarder } from './forwarding/forwarder.ts';
import { ForwardMetrics } from './metrics/forward-metrics.ts';
import { QueryMetrics } from './metrics/query-metrics.ts';
import { DnsServer, type DnsSockets } from './server/dns-server.driver.ts';
import { Responder } from './server/responder.ts';

/** Cluster DNS on sockets that the caller opens, for pods that run a local binary. It writes no objects, and stops with `manager.startup`. */
export class EmbeddedDns {
  readonly caches: DnsCaches;

  constructor(
    private readonly config: Pick<DnsConfig, 'clusterDomain' | 'serviceIp' | 'resolvConf'>,
    private readonly manager: Manager,
  ) {
    this.caches = new DnsCaches(manager);
  }

  /** The manager's informers must have started. */
  async serve(sockets: DnsSockets & { beforeReply(): Promise<void> }): Promise<void> {
    const { startup, metrics, cluster } = this.manager;
    const { services, slices, settings, listers } = this.caches;
    const { host } = cluster;
    const forwarder = new Forwarder(this.config, host, startup.signal, new ForwardMetrics(metrics, host.clock));
    const responder = new Responder(new ClusterZone(this.config, listers), forwarder, host.random);
    const respond: Responder['respond'] = (...query) => responder.respond(...query).finally(sockets.beforeReply);
    await startup.run(settings.onChange(({ current }) => forwarder.configure(current?.data ?? {})));
    for (const informer of [services, slices]) await startup.run(informer.onChange(() => responder.kept.clear()));
    await startup.run(new DnsServer(sockets, { respond }, host, new QueryMetrics(metrics, host.clock)));
  }
}
