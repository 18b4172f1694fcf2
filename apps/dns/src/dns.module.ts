import type { DynamicModule } from '@nestjs/common';
import { BusApiClient, createInformers } from '@orrery/client';
import { contextProviders, type ServiceContext } from '@orrery/service';
import { ClusterDns } from './cluster-dns.ts';
import { type DnsConfig, dnsUser } from './dns-config.ts';

class DnsModule {}

function clusterDns(config: DnsConfig, { bus, subjects, host }: ServiceContext): ClusterDns {
  const api = new BusApiClient(bus, subjects, dnsUser, { timers: host.timers });
  return new ClusterDns(config, api, createInformers({ api, bus, subjects, host }), host);
}

export function dnsModule(config: DnsConfig, context: ServiceContext): DynamicModule {
  return {
    module: DnsModule,
    providers: [
      ...contextProviders(config, context),
      { provide: ClusterDns, useFactory: () => clusterDns(config, context) },
    ],
  };
}
