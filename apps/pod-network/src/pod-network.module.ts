import type { DynamicModule } from '@nestjs/common';
import { BusApiClient, createInformers } from '@orrery/client';
import { IptablesPacketFilter } from '@orrery/packet-filter';
import { inNetwork, systemProcesses } from '@orrery/runtime';
import { contextProviders, type ServiceContext } from '@orrery/service';
import { IpNodeNetwork } from './node-network/ip-node-network.ts';
import { PodNetworkAgent } from './pod-network-agent/pod-network-agent.ts';
import type { PodNetworkConfig } from './pod-network-config.ts';

class PodNetworkModule {}

function agent(config: PodNetworkConfig, { bus, subjects, host }: ServiceContext): PodNetworkAgent {
  const api = new BusApiClient(bus, subjects, 'system:pod-network', { timers: host.timers });
  const processes = host.processes ?? systemProcesses;
  const onNode = inNetwork(config.nodeHost?.networkNamespace);
  return new PodNetworkAgent(config, {
    host,
    informers: createInformers({ api, bus, subjects, host }),
    network: config.network ?? new IpNodeNetwork(processes, onNode),
    machineNetwork: new IpNodeNetwork(processes),
    packetFilter: config.packetFilter ?? new IptablesPacketFilter(processes, onNode),
  });
}

/** The agent, where there is a network to make. */
export function podNetworkModule(config: PodNetworkConfig, context: ServiceContext): DynamicModule {
  return {
    module: PodNetworkModule,
    providers: [
      ...contextProviders(config, context),
      ...(config.mode === 'bridge' ? [{ provide: PodNetworkAgent, useFactory: () => agent(config, context) }] : []),
    ],
  };
}
