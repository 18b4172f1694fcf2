import { Module } from '@nestjs/common';
import { ClusterZone } from '@orrery/api/routing';
import { CONFIG, HOST, Manager, provide, provideClass, provideManager, type Token } from '@orrery/service';
import { ClusterDns } from './cluster-dns.ts';
import { DnsCaches } from './dns-caches.ts';
import { type DnsConfig, dnsUser } from './dns-config.ts';
import { Forwarder } from './forwarding/forwarder.ts';
import { ForwardMetrics } from './metrics/forward-metrics.ts';
import { QueryMetrics } from './metrics/query-metrics.ts';
import { DnsServer, freePortsAt } from './server/dns-server.driver.ts';
import { Responder } from './server/responder.ts';

const DNS_CONFIG: Token<DnsConfig> = CONFIG;

/** Cluster DNS: the server passes each query to the responder, which uses the cluster's zone or forwards it. */
@Module({
  providers: [
    provideManager(DNS_CONFIG, ({ kubeconfig }) => ({ user: dnsUser, kubeconfig })),
    provideClass(DnsCaches, [Manager]),
    provide(ClusterZone, [DNS_CONFIG, DnsCaches], (config, { listers }) => new ClusterZone(config, listers)),
    provide(
      Forwarder,
      [DNS_CONFIG, HOST, Manager],
      (config, host, { startup, metrics }) =>
        new Forwarder(config, host, startup.signal, new ForwardMetrics(metrics, host.clock)),
    ),
    provide(
      Responder,
      [ClusterZone, Forwarder, HOST],
      (zone, forwarder, { random }) => new Responder(zone, forwarder, random),
    ),
    provide(
      DnsServer,
      [DNS_CONFIG, Responder, HOST, Manager],
      ({ bindAddress, ports }, responder, host, { metrics }) =>
        new DnsServer(freePortsAt(bindAddress, ports), responder, host, new QueryMetrics(metrics, host.clock)),
    ),
    provideClass(ClusterDns, [DNS_CONFIG, Manager, DnsCaches, Forwarder, Responder, DnsServer]),
  ],
})
export class DnsModule {}
