import { Namespace, NetworkPolicy, Node, Pod, podCidrsOf } from '@orrery/api/objects';
import { CoalescedSync, type Informer, type Informers, type Lister } from '@orrery/client';
import { type IpFamily, type PacketFilter, type RuleKeeper, ruleCheckInterval } from '@orrery/packet-filter';
import type { Host } from '@orrery/runtime';
import { Startup } from '@orrery/service';
import type { PodNetworkConfig } from '../pod-network-config.ts';
import { type Isolation, planIsolation } from './plan-isolation.ts';
import { type PolicyPlace, policyKeeper, policyRules } from './policy-rules.ts';

interface Peers {
  readonly pods: Lister<Pod>;
  readonly namespaces: Lister<Namespace>;
}

/** Keeps the node's rules as NetworkPolicies want them. The rules stay when it stops. */
export class PolicyEnforcer {
  readonly checkName = 'network policies';
  private readonly policies: Informer<NetworkPolicy>;
  private readonly node: Informer<Node>;
  private readonly rules: ReadonlyMap<IpFamily, RuleKeeper>;
  private readonly sync: CoalescedSync;
  private readonly startup = new Startup();
  private peers: Peers | undefined;

  constructor(
    private readonly config: Pick<PodNetworkConfig, 'nodeName'> & PolicyPlace,
    private readonly informers: Informers,
    packetFilters: ReadonlyMap<IpFamily, PacketFilter>,
    private readonly host: Host,
  ) {
    this.policies = informers.for(NetworkPolicy);
    this.node = informers.for(Node, { fieldSelector: `metadata.name=${config.nodeName}` });
    this.rules = new Map([...packetFilters].map(([family, filter]) => [family, policyKeeper(filter)]));
    this.sync = new CoalescedSync(() => this.apply(), host.timers, host.logger);
  }

  async onApplicationBootstrap(): Promise<void> {
    const { sync, startup } = this;
    await startup.run(this.informers);
    await startup.run(sync);
    for (const informer of [this.policies, this.node]) await startup.run(informer.onChange(() => sync.request()));
    const check = (): void => {
      if (this.peers) for (const keeper of this.rules.values()) keeper.doubt();
      sync.request();
    };
    await startup.open(
      async () => this.host.timers.every(ruleCheckInterval, check),
      (timer) => timer.cancel(),
    );
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }

  health(): string | undefined {
    return this.informers.problem ?? this.sync.problem;
  }

  private async apply(): Promise<void> {
    const isolations = await this.isolations();
    for (const [family, keeper] of this.rules)
      await keeper.write(isolations ? policyRules(isolations, this.config, family) : '');
  }

  /** `undefined` in a cluster without policies. */
  private async isolations(): Promise<Isolation[] | undefined> {
    const { nodeName } = this.config;
    const policies = this.policies.lister.list();
    if (policies.length === 0) return undefined;
    this.peers ??= await this.followPeers();
    const objects = { policies, pods: this.peers.pods.list(), namespaces: this.peers.namespaces.list() };
    const node = this.node.lister.get({ namespace: '', name: nodeName });
    return planIsolation(objects, nodeName, node ? podCidrsOf(node) : []);
  }

  /** From the first policy on: a cluster without any need not keep all its pods on each node. */
  private async followPeers(): Promise<Peers> {
    const { informers, startup, sync } = this;
    const [pods, namespaces] = [informers.for(Pod), informers.for(Namespace)];
    await startup.run(informers);
    for (const informer of [pods, namespaces]) await startup.run(informer.onChange(() => sync.request()));
    return { pods: pods.lister, namespaces: namespaces.lister };
  }
}
