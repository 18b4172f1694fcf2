import type { DynamicModule, Provider } from '@nestjs/common';
import { clusterSource, createInformers } from '@orrery/client';
import { type IpFamily, IptablesPacketFilter, type PacketFilter } from '@orrery/packet-filter';
import { inNetwork, systemProcesses } from '@orrery/runtime';
import { contextProviders, type ServiceContext } from '@orrery/service';
import { PolicyEnforcer } from './network-policy/policy-enforcer.ts';
import { IpNodeNetwork } from './node-network/ip-node-network.ts';
import { PodNetworkAgent } from './pod-network-agent/pod-network-agent.ts';
import type { PodNetworkConfig } from './pod-network-config.ts';

class PodNetworkModule {}

function nodeProviders(config: PodNetworkConfig, context: ServiceContext): Provider[] {
  const { host } = context;
  const source = clusterSource(context, 'system:pod-network', config.kubeconfig);
  const processes = host.processes ?? systemProcesses;
  const onNode = inNetwork(config.nodeHost?.networkNamespace);
  const { network = new IpNodeNetwork(processes, onNode), packetFilter = new IptablesPacketFilter(processes, onNode) } =
    config;
  const packetFilters = new Map<IpFamily, PacketFilter>([['IPv4', packetFilter]]);
  if (config.ipv6) packetFilters.set('IPv6', new IptablesPacketFilter(processes, onNode, 'IPv6'));
  const parts = {
    host,
    network,
    packetFilters,
    machineNetwork: config.nodeHost ? new IpNodeNetwork(processes) : network,
  };
  const enforcer = () =>
    new PolicyEnforcer(
      config,
      createInformers(source),
      packetFilters,
      host,
      createInformers({ api: source.api, host }),
    );
  return [
    {
      provide: PodNetworkAgent,
      useFactory: () => new PodNetworkAgent(config, { ...parts, informers: createInformers(source) }),
    },
    ...(config.mode === 'bridge' ? [{ provide: PolicyEnforcer, useFactory: enforcer }] : []),
    { provide: 'connections', useValue: { onApplicationShutdown: () => source.close() } },
  ];
}

/** The agent and the enforcer of policies, where there is a network to make. */
export function podNetworkModule(config: PodNetworkConfig, context: ServiceContext): DynamicModule {
  return {
    module: PodNetworkModule,
    providers: [
      ...contextProviders(config, context),
      ...(config.mode === 'none' ? [] : nodeProviders(config, context)),
    ],
  };
}
