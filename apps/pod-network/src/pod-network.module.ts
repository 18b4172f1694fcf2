import { type BeforeApplicationShutdown, Module, type OnApplicationBootstrap } from '@nestjs/common';
import { createInformers } from '@orrery/client';
import { FlushMonitor, type IpFamily, IptablesPacketFilter, type PacketFilter } from '@orrery/packet-filter';
import { type Host, inNetwork, systemProcesses } from '@orrery/runtime';
import { CONFIG, Durations, HOST, Manager, provide, provideManager, type Token, token } from '@orrery/service';
import { LinkLocalGuard } from './network-policy/link-local-guard.ts';
import { PolicyEnforcer } from './network-policy/policy-enforcer.ts';
import { IpNodeNetwork } from './node-network/ip-node-network.ts';
import { type AgentParts, PodNetworkAgent } from './pod-network-agent/pod-network-agent.ts';
import { PodRoutes } from './pod-network-agent/pod-routes.ts';
import type { PodNetworkConfig } from './pod-network-config.ts';
import { syncDurations } from './sync-durations.ts';

type Networks = Pick<AgentParts, 'network' | 'machineNetwork' | 'packetFilters'>;

const NETWORK_CONFIG: Token<PodNetworkConfig> = CONFIG;
const NETWORKS = token<Networks>('NETWORKS');
/** `undefined` in the mode `none`. */
const AGENT = token<PodNetworkAgent | undefined>('AGENT');
/** Only in the mode `bridge`: another network plugin brings its own. */
const POLICY_ENFORCER = token<PolicyEnforcer | undefined>('POLICY_ENFORCER');
/** Only in the mode `external`, on a node that is a network namespace. */
const POD_ROUTES = token<PodRoutes | undefined>('POD_ROUTES');
/** Only where the agent writes to the kernel. */
const FLUSH_MONITOR = token<(OnApplicationBootstrap & BeforeApplicationShutdown) | undefined>('FLUSH_MONITOR');

/** The agent connects the node's pods, and the enforcer applies NetworkPolicies to them. */
@Module({
  providers: [
    provideManager(NETWORK_CONFIG, ({ kubeconfig }) => ({ user: 'system:pod-network', kubeconfig })),
    provide(NETWORKS, [NETWORK_CONFIG, HOST], networksOf),
    provide(Durations, [Manager, HOST], ({ metrics }, { clock }) => new Durations(metrics, clock, syncDurations)),
    provide(
      AGENT,
      [NETWORK_CONFIG, NETWORKS, Manager, HOST, Durations],
      (config, networks, { informers }, host, durations) =>
        config.mode === 'none' ? undefined : new PodNetworkAgent(config, { ...networks, informers, host, durations }),
    ),
    provide(
      POLICY_ENFORCER,
      [NETWORK_CONFIG, NETWORKS, Manager, Durations],
      (config, { packetFilters }, { cluster }, durations) => {
        if (config.mode !== 'bridge') return undefined;
        const { api, host } = cluster;
        // Informers of its own: the agent must not wait for them.
        return new PolicyEnforcer(
          config,
          createInformers(cluster),
          packetFilters,
          host,
          durations,
          createInformers({ api, host }),
          config.packetFilter ? undefined : linkLocalGuardOf(config, host),
        );
      },
    ),
    provide(POD_ROUTES, [NETWORK_CONFIG, NETWORKS, Manager], (config, { machineNetwork }, { cluster }) =>
      config.mode === 'external' && config.nodeHost
        ? new PodRoutes(config, createInformers(cluster), machineNetwork, cluster.host)
        : undefined,
    ),
    provide(FLUSH_MONITOR, [NETWORK_CONFIG, HOST, AGENT, POLICY_ENFORCER], (config, host, agent, enforcer) => {
      if (!agent || config.packetFilter) return undefined;
      const onNode = inNetwork(config.nodeHost?.networkNamespace);
      const monitor = new FlushMonitor(host.processes ?? systemProcesses, onNode, host, () => {
        enforcer?.suspect();
        agent.suspect();
      });
      return { onApplicationBootstrap: () => monitor.start(), beforeApplicationShutdown: () => monitor.stop() };
    }),
  ],
})
export class PodNetworkModule {}

function linkLocalGuardOf(
  { bridge, nodeHost }: PodNetworkConfig,
  { processes = systemProcesses }: Host,
): LinkLocalGuard {
  const filter = new IptablesPacketFilter(processes, inNetwork(nodeHost?.networkNamespace), 'IPv6');
  return new LinkLocalGuard(
    filter,
    bridge,
    async () => (await processes.run('ls', ['/proc/sys/net/ipv6'])).exitCode === 0,
  );
}

function networksOf(config: PodNetworkConfig, { processes = systemProcesses }: Host): Networks {
  const onNode = inNetwork(config.nodeHost?.networkNamespace);
  const { network = new IpNodeNetwork(processes, onNode), packetFilter = new IptablesPacketFilter(processes, onNode) } =
    config;
  const packetFilters = new Map<IpFamily, PacketFilter>([['IPv4', packetFilter]]);
  if (config.ipv6) packetFilters.set('IPv6', new IptablesPacketFilter(processes, onNode, 'IPv6'));
  return { network, packetFilters, machineNetwork: config.nodeHost ? new IpNodeNetwork(processes) : network };
}
