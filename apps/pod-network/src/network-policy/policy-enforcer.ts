import { Namespace, NetworkPolicy, Node, Pod } from '@orrery/api/objects';
import { CoalescedSync, type Informer, type Informers, type Lister } from '@orrery/client';
import { type PacketFilter, type RuleKeeper, ruleCheckInterval } from '@orrery/packet-filter';
import type { Host } from '@orrery/runtime';
import { Startup } from '@orrery/service';
import type { PodNetworkConfig } from '../pod-network-config.ts';
import { planIsolation } from './plan-isolation.ts';
import { policyKeeper, policyRules } from './policy-rules.ts';

interface Peers {
  readonly pods: Lister<Pod>;
  readonly namespaces: Lister<Namespace>;
}

/** Keeps the node's rules as NetworkPolicies want them. The rules stay when it stops. */
export class PolicyEnforcer {
  readonly checkName = 'network policies';
  private readonly policies: Informer<NetworkPolicy>;
  private readonly node: Informer<Node>;
  private readonly rules: RuleKeeper;
  private readonly sync: CoalescedSync;
  private readonly startup = new Startup();
  private peers: Peers | undefined;

  constructor(
    private readonly config: Pick<PodNetworkConfig, 'nodeName' | 'nodeHost'>,
    private readonly informers: Informers,
    packetFilter: PacketFilter,
    private readonly host: Host,
  ) {
    this.policies = informers.for(NetworkPolicy);
    this.node = informers.for(Node, { fieldSelector: `metadata.name=${config.nodeName}` });
    this.rules = policyKeeper(packetFilter);
    this.sync = new CoalescedSync(() => this.apply(), host.timers, host.logger);
  }

  async onApplicationBootstrap(): Promise<void> {
    const { sync, startup } = this;
    await startup.run(this.informers);
    await startup.run(sync);
    for (const informer of [this.policies, this.node]) await startup.run(informer.onChange(() => sync.request()));
    const check = (): void => {
      if (this.peers) this.rules.doubt();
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
    const { nodeName, nodeHost } = this.config;
    const policies = this.policies.lister.list();
    if (policies.length === 0) return this.rules.write('');
    this.peers ??= await this.followPeers();
    const objects = { policies, pods: this.peers.pods.list(), namespaces: this.peers.namespaces.list() };
    const podCidr = this.node.lister.get({ namespace: '', name: nodeName })?.spec.podCIDR ?? '';
    await this.rules.write(policyRules(planIsolation(objects, nodeName, podCidr), nodeHost));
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
