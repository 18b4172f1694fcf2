import type { DynamicModule } from '@nestjs/common';
import { BusApiClient, createInformers } from '@orrery/client';
import { IptablesPacketFilter } from '@orrery/packet-filter';
import { inNetwork, systemProcesses } from '@orrery/runtime';
import { contextProviders, type ServiceContext } from '@orrery/service';
import type { KubeProxyConfig } from './kube-proxy-config.ts';
import { Proxier } from './proxier/proxier.ts';
import { FlowCleaner } from './udp-flows/flow-cleaner.ts';

class KubeProxyModule {}

function proxier(config: KubeProxyConfig, { bus, subjects, host }: ServiceContext): Proxier {
  const api = new BusApiClient(bus, subjects, 'system:kube-proxy', { timers: host.timers });
  const { packetFilter, networkNamespace } = config;
  const processes = host.processes ?? systemProcesses;
  return new Proxier({
    host,
    nodeName: config.nodeName,
    clusterCidr: config.clusterCidr,
    informers: createInformers({ api, bus, subjects, host }),
    networkNamespace,
    packetFilter: packetFilter ?? new IptablesPacketFilter(processes, inNetwork(networkNamespace)),
    // A filter that is handed in may be any network's, so no flows are known to be its.
    flows: packetFilter ? undefined : new FlowCleaner(processes, inNetwork(networkNamespace), host.logger),
  });
}

/** The proxier, where there are rules to write. */
export function kubeProxyModule(config: KubeProxyConfig, context: ServiceContext): DynamicModule {
  return {
    module: KubeProxyModule,
    providers: [
      ...contextProviders(config, context),
      ...(config.mode === 'iptables' ? [{ provide: Proxier, useFactory: () => proxier(config, context) }] : []),
    ],
  };
}
