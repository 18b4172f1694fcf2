import { Node, Pod, podCidrsOf } from '@orrery/api/objects';
import { CoalescedSync, type Informer, type Informers } from '@orrery/client';
import { familyOf, type IpFamily, ruleCheckInterval } from '@orrery/packet-filter';
import type { Host } from '@orrery/runtime';
import { inEachFamily, Startup } from '@orrery/service';
import { inFamily } from '../addresses/addresses.ts';
import type { NodeNetwork } from '../node-network/node-network.ts';
import type { PodNetworkConfig } from '../pod-network-config.ts';
import { planPodRoutes } from './plan-pod-routes.ts';

/**
 * Routes from the host to single pods of a node that is a network namespace. A plugin with its own IPAM ignores the node's pod CIDR, which is all that
 * the host has a route for; yet the API server and the ingress controller connect from there.
 */
export class PodRoutes {
  readonly checkName = 'routes to pods';
  private readonly node: Informer<Node>;
  private readonly pods: Informer<Pod>;
  private readonly sync: CoalescedSync;
  private readonly startup = new Startup();
  /** The pod IPs last routed; `undefined` where the host's routes have to be read. */
  private written: string | undefined;
  private hasWarned = false;

  constructor(
    private readonly config: PodNetworkConfig,
    private readonly informers: Informers,
    private readonly machineNetwork: NodeNetwork,
    private readonly host: Host,
  ) {
    this.node = informers.for(Node, { fieldSelector: `metadata.name=${config.nodeName}` });
    this.pods = informers.for(Pod, { fieldSelector: `spec.nodeName=${config.nodeName}` });
    this.sync = new CoalescedSync(() => this.apply(), host.timers, host.logger);
  }

  async onApplicationBootstrap(): Promise<void> {
    const { sync, startup } = this;
    await startup.run(this.informers);
    await startup.run(sync);
    for (const informer of [this.node, this.pods]) await startup.run(informer.onChange(() => sync.request()));
    const check = (): void => {
      if (this.written) this.written = undefined;
      sync.request();
    };
    await startup.open(
      async () => this.host.timers.every(ruleCheckInterval, check),
      (timer) => timer.cancel(),
    );
    sync.request();
  }

  /** The routes end with the host's bridge. */
  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }

  health(): string | undefined {
    return this.informers.problem ?? this.sync.problem;
  }

  private async apply(): Promise<void> {
    const { config } = this;
    const node = this.node.lister.get({ namespace: '', name: config.nodeName });
    if (!node) return;
    const clusterCidrs = inEachFamily(config, 'clusterCidr');
    const { routed, foreign } = planPodRoutes(this.pods.lister.list(), podCidrsOf(node), clusterCidrs);
    if (foreign.length > 0 && !this.hasWarned) {
      this.hasWarned = true;
      const fields = { podIp: foreign[0], clusterCidr: clusterCidrs.join() };
      this.host.logger.warn("the host cannot reach pods: set the network plugin's pool to the cluster CIDR", fields);
    }
    if (routed.join() === this.written) return;
    this.written = undefined;
    for (const family of clusterCidrs.map(familyOf)) await this.write(family, routed);
    this.written = routed.join();
  }

  /** The other nodes' routes are in the same table. */
  private async write(family: IpFamily, routed: readonly string[]): Promise<void> {
    const { machineNetwork, config } = this;
    const via = inFamily([config.nodeHost?.address, config.nodeHost?.ipv6Address], family);
    if (via === undefined) return;
    const routes = (await machineNetwork.routes?.(family)) ?? new Map<string, string>();
    for (const ip of routed)
      if (familyOf(ip) === family && routes.get(ip) !== via) await machineNetwork.ensureRoute(ip, via);
    for (const [target, hop] of routes)
      if (hop === via && !target.includes('/') && !routed.includes(target)) await machineNetwork.removeRoute(target);
  }
}
