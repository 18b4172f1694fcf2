import { Node } from '@orrery/api/objects';
import { CoalescedSync, type Informer, type Informers } from '@orrery/client';
import type { PacketFilter } from '@orrery/packet-filter';
import type { Host } from '@orrery/runtime';
import { Startup } from '@orrery/service';
import { gatewayInterface, gatewayOf } from '../addresses/addresses.ts';
import { cniConfiguration, cniFile } from '../cni-configuration/cni-configuration.ts';
import { applyMasquerading, removeMasquerading } from '../masquerading/masquerading.ts';
import { type NodeNetwork, NodeNetworkError } from '../node-network/node-network.ts';
import type { PodNetworkConfig } from '../pod-network-config.ts';
import { planRoutes } from './plan-routes.ts';

/** What the agent changes, resolved from the configuration. */
export interface AgentParts {
  readonly informers: Informers;
  readonly network: NodeNetwork;
  /** The network of this process, which differs from `network` where the node is a namespace. */
  readonly machineNetwork: NodeNetwork;
  readonly packetFilter: PacketFilter;
  readonly host: Host;
}

/** The kernel parameter that pods cannot do without. */
const forwarding = 'net/ipv4/ip_forward';
/** Kernel parameters that are set to 1 where possible, and what is missing without each. */
const optionalParameters = {
  'net/ipv4/conf/all/route_localnet': 'node ports will not answer on loopback addresses',
  'net/bridge/bridge-nf-call-iptables':
    'services and network policies will not work between pods of one node: load the kernel module br_netfilter',
};
/** What the parameters were before us, so that cleaning up can put them back. */
const parametersFile = 'kernel-parameters.json';

/** Connects the pods of one node: waits for the node's range of addresses, then keeps bridge, routes and CNI configuration. */
export class PodNetworkAgent {
  readonly checkName = 'pod network';
  private readonly nodes: Informer<Node>;
  private readonly sync: CoalescedSync;
  private readonly startup = new Startup();
  private connectedCidr: string | undefined;
  private routes = new Map<string, string>();

  constructor(
    private readonly config: PodNetworkConfig,
    private readonly parts: AgentParts,
  ) {
    this.nodes = parts.informers.for(Node);
    this.sync = new CoalescedSync(() => this.apply(), parts.host.timers, parts.host.logger);
  }

  async onApplicationBootstrap(): Promise<void> {
    const { nodes, sync, startup } = this;
    await startup.run(this.parts.informers);
    await startup.run(sync);
    await startup.run(nodes.onChange(() => sync.request()));
    sync.request();
  }

  /** Leaves the network in place: pods go on while the agent restarts. `cleanupPodNetwork` takes it away. */
  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }

  health(): string | undefined {
    const problem = this.parts.informers.problem ?? this.sync.problem;
    if (problem !== undefined) return problem;
    return this.connectedCidr === undefined ? `node ${this.config.nodeName} has no pod addresses yet` : undefined;
  }

  private async apply(): Promise<void> {
    const { nodeName } = this.config;
    const podCidr = this.nodes.lister.get({ namespace: '', name: nodeName })?.spec.podCIDR;
    if (podCidr === undefined) return;
    if (podCidr !== this.connectedCidr) await this.connect(podCidr);
    await this.updateRoutes();
  }

  private async connect(podCidr: string): Promise<void> {
    const { bridge, sink, clusterCidr, serviceCidr, cniConfig, addressesFolder, nodeHost } = this.config;
    const { network, machineNetwork, packetFilter, host } = this.parts;
    await network.ensureBridge(bridge, gatewayInterface(podCidr));
    await network.ensureSink(sink, [clusterCidr, serviceCidr], gatewayOf(podCidr));
    await applyMasquerading(packetFilter, podCidr, clusterCidr);
    // After the rules, one of which guards loopback addresses.
    await this.setParameters();
    // Probes, webhooks and proxies of the API server come from the machine.
    if (nodeHost) await machineNetwork.ensureRoute(podCidr, nodeHost.address);
    await cniConfig.writeFile(cniFile, Buffer.from(cniConfiguration({ bridge, podCidr, addressesFolder })));
    this.connectedCidr = podCidr;
    host.logger.info('pod network is ready', { podCidr, bridge });
  }

  /** The first agent on this machine remembers the values that it found; a restarted one must not take its own for them. */
  private async setParameters(): Promise<void> {
    const { network, host } = this.parts;
    const known = await host.disk.readFile(parametersFile);
    const before: Record<string, string> = {};
    before[forwarding] = await network.setParameter(forwarding, '1');
    for (const [path, consequence] of Object.entries(optionalParameters)) {
      try {
        before[path] = await network.setParameter(path, '1');
      } catch (error) {
        if (!(error instanceof NodeNetworkError)) throw error;
        host.logger.warn(consequence, { error });
      }
    }
    // The parameters of a namespace end with it.
    if (!known && !this.config.nodeHost) await host.disk.writeFile(parametersFile, Buffer.from(JSON.stringify(before)));
  }

  private async updateRoutes(): Promise<void> {
    const { network, host } = this.parts;
    const wanted = planRoutes(this.nodes.lister.list(), this.config.nodeName);
    for (const [cidr, via] of wanted) {
      if (this.routes.get(cidr) === via) continue;
      try {
        await network.ensureRoute(cidr, via);
      } catch (error) {
        if (!(error instanceof NodeNetworkError)) throw error;
        // A node that shares no link with this one must not cut off the others. The next change of a node tries again.
        host.logger.warn('pods of another node cannot be reached', { cidr, via, error });
        wanted.delete(cidr);
      }
    }
    for (const cidr of this.routes.keys()) {
      if (!wanted.has(cidr)) await network.removeRoute(cidr);
    }
    this.routes = wanted;
  }
}

/** Takes away everything that an agent with this configuration has made; `host.disk` is the agent's own folder. */
export async function cleanupPodNetwork(
  config: Pick<PodNetworkConfig, 'bridge' | 'sink' | 'cniConfig'>,
  { network, packetFilter, host }: Omit<AgentParts, 'informers' | 'machineNetwork'>,
): Promise<void> {
  await removeMasquerading(packetFilter);
  await network.removeLink(config.bridge);
  await network.removeLink(config.sink);
  await config.cniConfig.remove(cniFile);
  const before = await host.disk.readFile(parametersFile);
  if (!before) return;
  const values = JSON.parse(Buffer.from(before).toString('utf8')) as Record<string, string>;
  for (const [path, value] of Object.entries(values)) await network.setParameter(path, value);
  await host.disk.remove(parametersFile);
}
