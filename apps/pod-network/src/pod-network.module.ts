import type { DynamicModule, Provider } from '@nestjs/common';
import { BusApiClient, createInformers } from '@orrery/client';
import { IptablesPacketFilter } from '@orrery/packet-filter';
import { inNetwork, systemProcesses } from '@orrery/runtime';
import { contextProviders, type ServiceContext } from '@orrery/service';
import { PolicyEnforcer } from './network-policy/policy-enforcer.ts';
import { IpNodeNetwork } from './node-network/ip-node-network.ts';
import { PodNetworkAgent } from './pod-network-agent/pod-network-agent.ts';
import type { PodNetworkConfig } from './pod-network-config.ts';

class PodNetworkModule {}

function bridgeProviders(config: PodNetworkConfig, { bus, subjects, host }: ServiceContext): Provider[] {
  const api = new BusApiClient(bus, subjects, 'system:pod-network', { timers: host.timers });
  const informers = () => createInformers({ api, bus, subjects, host });
  const processes = host.processes ?? systemProcesses;
  const onNode = inNetwork(config.nodeHost?.networkNamespace);
  const { network = new IpNodeNetwork(processes, onNode), packetFilter = new IptablesPacketFilter(processes, onNode) } =
    config;
  const parts = { host, network, packetFilter, machineNetwork: new IpNodeNetwork(processes) };
  return [
    { provide: PodNetworkAgent, useFactory: () => new PodNetworkAgent(config, { ...parts, informers: informers() }) },
    { provide: PolicyEnforcer, useFactory: () => new PolicyEnforcer(config, informers(), packetFilter, host) },
  ];
}

/** The agent and the enforcer of policies, where there is a network to make. */
export function podNetworkModule(config: PodNetworkConfig, context: ServiceContext): DynamicModule {
  return {
    module: PodNetworkModule,
    providers: [
      ...contextProviders(config, context),
      ...(config.mode === 'bridge' ? bridgeProviders(config, context) : []),
    ],
  };
}
