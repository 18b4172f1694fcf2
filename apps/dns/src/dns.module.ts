import type { DynamicModule } from '@nestjs/common';
import { clusterSource, createInformers } from '@orrery/client';
import { contextProviders, type ServiceContext } from '@orrery/service';
import { ClusterDns } from './cluster-dns.ts';
import { type DnsConfig, dnsUser } from './dns-config.ts';

class DnsModule {}

function clusterDns(config: DnsConfig, context: ServiceContext): ClusterDns {
  const source = clusterSource(context, dnsUser, config.kubeconfig);
  return new ClusterDns(config, source, createInformers(source));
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
