import { Node, podCidrsOf } from '@orrery/api/objects';
import { CoalescedSync, type Informer, type Informers } from '@orrery/client';
import { familyOf, type IpFamily, type PacketFilter, type RuleKeeper, ruleCheckInterval } from '@orrery/packet-filter';
import type { Host } from '@orrery/runtime';
import { type Durations, inEachFamily, Startup } from '@orrery/service';
import { gatewayInterface, gatewayOf, inFamily } from '../addresses/addresses.ts';
import { cniConfiguration, cniFile } from '../cni-configuration/cni-configuration.ts';
import { hostAccessMatches } from '../masquerading/host-access.ts';
import { loopbackRules, masqueradingKeeper, masqueradingRules } from '../masquerading/masquerading.ts';
import { linkLocalKeeper } from '../network-policy/link-local-rules.ts';
import { policyKeeper } from '../network-policy/policy-rules.ts';
import { forwarding, KernelParameters } from '../node-network/kernel-parameters.ts';
import {
  type NodeNetwork,
  NodeNetworkError,
  type TunnelEnd,
  tunnelDevice,
  tunnelOverhead,
} from '../node-network/node-network.ts';
import type { PodNetworkConfig } from '../pod-network-config.ts';
import { internalAddresses, planRoutes } from './plan-routes.ts';
import { RouteKeeper } from './route-keeper.ts';

/** What the agent changes, resolved from the configuration. */
export interface AgentParts {
  readonly informers: Informers;
  readonly network: NodeNetwork;
  /** The network of this process, which differs from `network` where the node is a namespace. */
  readonly machineNetwork: NodeNetwork;
  readonly packetFilters: ReadonlyMap<IpFamily, PacketFilter>;
  readonly host: Host;
  /** Of synchronizations, by part and result. */
  readonly durations: Durations;
}

const noBridgeFilter =
  'services and network policies will not work between pods of one node: load the kernel module br_netfilter';
/** Kernel parameters that are set to 1 where possible, and what is missing without each. */
const optionalParameters: Record<IpFamily, Record<string, string>> = {
  IPv4: { 'net/ipv4/conf/all/route_localnet': 'node ports will not answer on loopback addresses' },
  IPv6: {},
};
/** The same where another plugin makes the bridges: they are not known here, so all bridges of the node are filtered. */
const externalParameters: typeof optionalParameters = {
  IPv4: { ...optionalParameters.IPv4, 'net/bridge/bridge-nf-call-iptables': noBridgeFilter },
  IPv6: { 'net/bridge/bridge-nf-call-ip6tables': noBridgeFilter },
};
const ethernetMtu = 1500;
const nodePortRange = '30000:32767';

/** The node as the agent has connected it. */
interface Connection extends TunnelEnd {
  /** Of pods. */
  readonly mtu: number;
  /** As `planRoutes` takes them. */
  readonly subnets: readonly string[] | undefined;
}

/** Connects the pods of one node: waits for the node's range of addresses, then keeps bridge, routes and CNI configuration. */
export class PodNetworkAgent {
  readonly checkName = 'pod network';
  private readonly nodes: Informer<Node>;
  private readonly sync: CoalescedSync;
  private readonly startup = new Startup();
  private readonly rules: ReadonlyMap<IpFamily, RuleKeeper>;
  private readonly routes: RouteKeeper;
  private connection: Connection | undefined;

  constructor(
    private readonly config: PodNetworkConfig,
    private readonly parts: AgentParts,
  ) {
    this.nodes = parts.informers.for(Node);
    this.rules = new Map([...parts.packetFilters].map(([family, filter]) => [family, masqueradingKeeper(filter)]));
    this.routes = new RouteKeeper(parts.network, [...this.rules.keys()], parts.host.logger);
    this.sync = new CoalescedSync(
      () => parts.durations.timeResult(() => this.apply(), 'routes'),
      parts.host.timers,
      parts.host.logger,
    );
  }

  async onApplicationBootstrap(): Promise<void> {
    const { nodes, sync, startup } = this;
    await startup.run(this.parts.informers);
    await startup.run(sync);
    await startup.run(nodes.onChange(() => sync.request()));
    const check = (): void => {
      for (const keeper of [...this.rules.values(), this.routes]) keeper.doubt();
      sync.request();
    };
    await startup.open(
      async () => this.parts.host.timers.every(ruleCheckInterval, check),
      (timer) => timer.cancel(),
    );
    sync.request();
  }

  /** Leaves the network in place: pods go on while the agent restarts. `cleanupPodNetwork` takes it away. */
  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }

  /** The node's rules may have been flushed. */
  suspect(): void {
    for (const keeper of this.rules.values()) keeper.suspect();
    if (this.connection) this.sync.request();
  }

  health(): string | undefined {
    const problem = this.parts.informers.problem ?? this.sync.problem;
    if (problem !== undefined) return problem;
    return this.connection === undefined ? `node ${this.config.nodeName} has no pod addresses yet` : undefined;
  }

  private async apply(): Promise<void> {
    const { config, nodes } = this;
    const node = nodes.lister.get({ namespace: '', name: config.nodeName });
    if (node?.spec.podCIDR === undefined) return;
    const podCidrs = podCidrsOf(node).filter((cidr) => this.rules.has(familyOf(cidr)));
    const addresses = internalAddresses(node);
    for (const podCidr of podCidrs) await this.rules.get(familyOf(podCidr))?.write(this.rulesFor(podCidr));
    const { connection: last } = this;
    const isSame = last?.address === (addresses[0] ?? '') && last.podCidrs.join() === podCidrs.join();
    const connection = isSame ? last : await this.connect(podCidrs, addresses);
    this.connection = connection;
    if (config.mode === 'external') return;
    const plan = planRoutes(nodes.lister.list(), node, inEachFamily(config, 'clusterCidr'), connection.subnets);
    await this.routes.write(plan, connection, connection.mtu);
  }

  private rulesFor(podCidr: string): string {
    const family = familyOf(podCidr);
    if (this.config.mode === 'external') return family === 'IPv4' ? loopbackRules : '';
    return masqueradingRules(podCidr, this.rangesOf(family).clusterCidr, this.config, this.acceptedIn(family));
  }

  private acceptedIn(family: IpFamily): string[] {
    const { hostAccess, proxyMode } = this.config;
    const address = inFamily(hostAccess?.addresses ?? [], family);
    if (!hostAccess || !address) return [];
    const own = hostAccessMatches(address, hostAccess);
    // The relay's ports are the targets of kube-proxy's translations.
    if (proxyMode === 'userspace') return [...own, '-m conntrack --ctstate DNAT'];
    if (proxyMode !== 'ipvs') return own;
    const { serviceCidr, loadBalancerCidr = [] } = this.rangesOf(family);
    const nodePorts = ['tcp', 'udp'].map((protocol) => `-d ${address} -p ${protocol} --dport ${nodePortRange}`);
    return [...own, ...[serviceCidr, loadBalancerCidr].flat().map((cidr) => `-d ${cidr}`), ...nodePorts];
  }

  private rangesOf(family: IpFamily): Pick<PodNetworkConfig, 'clusterCidr' | 'serviceCidr' | 'loadBalancerCidr'> {
    return (family === 'IPv6' && this.config.ipv6) || this.config;
  }

  private async connect(podCidrs: readonly string[], addresses: readonly string[]): Promise<Connection> {
    const { mode, bridge, cniConfig, addressesFolder, tunnels, alwaysTunnels } = this.config;
    const [address = ''] = addresses;
    const uplink = await this.parts.machineNetwork.uplink?.(tunnels ? address : undefined);
    if (tunnels && !uplink) throw new NodeNetworkError("finding the node's link", `none has the address ${address}`);
    // With room for VXLAN from the start: running pods keep their MTU when the first far node joins.
    const mtu = tunnels && uplink ? uplink.mtu - tunnelOverhead : Math.min(uplink?.mtu ?? ethernetMtu, ethernetMtu);
    for (const podCidr of podCidrs) await this.connectRange(podCidr, addresses);
    if (mode === 'bridge')
      await cniConfig.writeFile(cniFile, Buffer.from(cniConfiguration({ bridge, podCidrs, mtu, addressesFolder })));
    this.parts.host.logger.info('pod network is ready', { podCidr: podCidrs.join(), bridge, mtu });
    const subnets = alwaysTunnels ? [] : uplink?.subnets;
    return { address, podCidrs, mtu, subnets: tunnels ? subnets : undefined };
  }

  private async connectRange(podCidr: string, addresses: readonly string[]): Promise<void> {
    const { mode, bridge, sink, nodeHost } = this.config;
    const { network, machineNetwork, host } = this.parts;
    const family = familyOf(podCidr);
    const { clusterCidr, serviceCidr, loadBalancerCidr = [] } = this.rangesOf(family);
    const isOurs = mode === 'bridge';
    if (isOurs) {
      await network.ensureBridge(bridge, gatewayInterface(podCidr));
      await network.filterBridge?.(bridge).catch((error: unknown) => host.logger.warn(noBridgeFilter, { error }));
    }
    const source = isOurs ? gatewayOf(podCidr) : inFamily(addresses, family);
    if (source)
      await network.ensureSink(sink, [isOurs ? clusterCidr : [], serviceCidr, loadBalancerCidr].flat(), source);
    // After the rules, one of which guards loopback addresses.
    const parameters = new KernelParameters(network, nodeHost ? undefined : host.disk);
    const optional = (isOurs ? optionalParameters : externalParameters)[family];
    const needed = [forwarding[family], ...(this.config.strictArp ? ['net/ipv4/conf/all/arp_ignore'] : [])];
    for (const [path, error] of await parameters.enable(needed, Object.keys(optional)))
      host.logger.warn(optional[path] ?? path, { error });
    // Probes, webhooks and proxies of the API server come from the machine.
    const via = inFamily([nodeHost?.address, nodeHost?.ipv6Address], family);
    if (via) await machineNetwork.ensureRoute(podCidr, via);
  }
}

/** Takes away everything that an agent with this configuration has made; `host.disk` is the agent's own folder. */
export async function cleanupPodNetwork(
  config: Pick<PodNetworkConfig, 'bridge' | 'sink' | 'cniConfig' | 'ipv6'>,
  {
    network,
    packetFilter,
    ipv6Filter,
    host,
  }: Pick<AgentParts, 'network' | 'host'> & { packetFilter: PacketFilter; ipv6Filter: PacketFilter },
): Promise<void> {
  for (const [family, filter] of [
    ['IPv4', packetFilter],
    ['IPv6', config.ipv6 && ipv6Filter],
  ] as const) {
    if (!filter) continue;
    await masqueradingKeeper(filter).write('');
    await policyKeeper(filter).write('');
    for (const [cidr] of (await network.routes?.(family)) ?? []) await network.removeRoute(cidr);
  }
  await linkLocalKeeper(ipv6Filter)
    .write('')
    .catch((error: unknown) => {
      // A cluster without IPv6 also runs where ip6tables does not work.
      if (config.ipv6) throw error;
    });
  for (const link of [config.bridge, config.sink, tunnelDevice]) await network.removeLink(link);
  await config.cniConfig.remove(cniFile);
  await new KernelParameters(network, host.disk).restore();
}
