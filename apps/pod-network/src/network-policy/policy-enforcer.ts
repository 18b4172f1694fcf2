import { EndpointSlice, Namespace, NetworkPolicy, Node, Pod, podCidrsOf } from '@orrery/api/objects';
import { type Isolation, planIsolation } from '@orrery/api/routing';
import { CoalescedSync, type Informer, type Informers, type Lister } from '@orrery/client';
import { type IpFamily, type PacketFilter, ruleCheckInterval } from '@orrery/packet-filter';
import type { controlv1 } from '@orrery/proto';
import type { Host } from '@orrery/runtime';
import type { TrafficCarrier } from '@orrery/service';
import { type Durations, Startup } from '@orrery/service';
import type { PodNetworkConfig } from '../pod-network-config.ts';
import { builtInPorts, internalIpOf } from './built-in-ports.ts';
import type { LinkLocalGuard } from './link-local-guard.ts';
import type { PolicyPlace } from './policy-rules.ts';
import { PolicyWriter } from './policy-writer.ts';

interface Peers {
  readonly pods: Lister<Pod>;
  readonly namespaces: Lister<Namespace>;
  readonly nodes: Lister<Node>;
  readonly slices: Lister<EndpointSlice>;
}

/** Keeps the node's rules as NetworkPolicies want them. The rules stay when it stops. */
export class PolicyEnforcer implements TrafficCarrier {
  readonly checkName = 'network policies';
  private readonly policies: Informer<NetworkPolicy>;
  private readonly node: Informer<Node>;
  private readonly writers: readonly PolicyWriter[];
  private readonly sync: CoalescedSync;
  private readonly startup = new Startup();
  private peers: Peers | undefined;
  /** A write before the informers have synced would remove the rules of all policies. */
  private isStarted = false;

  constructor(
    private readonly config: Pick<PodNetworkConfig, 'nodeName' | 'nameServer'> & PolicyPlace,
    private readonly informers: Informers,
    packetFilters: ReadonlyMap<IpFamily, PacketFilter>,
    private readonly host: Host,
    durations: Durations,
    /** For what the service does not consume from the registry log. */
    private readonly watches: Informers,
    private readonly linkLocal: LinkLocalGuard | undefined,
  ) {
    this.policies = informers.for(NetworkPolicy);
    this.node = informers.for(Node, { fieldSelector: `metadata.name=${config.nodeName}` });
    this.writers = [...packetFilters].map(([family, filter]) => new PolicyWriter(filter, config, family));
    this.sync = new CoalescedSync(() => durations.timeResult(() => this.apply(), 'policies'), host.timers, host.logger);
  }

  async onApplicationBootstrap(): Promise<void> {
    const { sync, startup } = this;
    await startup.run(this.informers);
    await startup.run(sync);
    this.isStarted = true;
    for (const informer of [this.policies, this.node]) await startup.run(informer.onChange(() => sync.request()));
    const check = (): void => {
      if (this.peers) for (const writer of this.writers) writer.doubt();
      this.linkLocal?.doubt();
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

  /** The node's rules may have been flushed. */
  suspect(): void {
    if (this.peers) for (const writer of this.writers) writer.suspect();
    this.linkLocal?.suspect();
    if (this.isStarted) this.sync.request();
  }

  async catchUpWith({ podsRevision }: controlv1.CatchUp): Promise<void> {
    await this.sync.settled();
    if (this.peers) await this.informers.for(Pod).caughtUp(String(podsRevision), this.startup.signal);
    await this.sync.settled();
  }

  health(): string | undefined {
    return this.informers.problem ?? this.watches.problem ?? this.sync.problem;
  }

  private async apply(): Promise<void> {
    const isolations = await this.isolations();
    for (const writer of this.writers) await writer.write(isolations);
    await this.linkLocal?.write(isolations !== undefined);
  }

  /** `undefined` in a cluster without policies. */
  private async isolations(): Promise<Isolation[] | undefined> {
    const { nodeName, nameServer, nodeHost } = this.config;
    const policies = this.policies.lister.list();
    if (policies.length === 0) return undefined;
    this.peers ??= await this.followPeers();
    const { pods, namespaces, nodes, slices } = this.peers;
    const node = this.node.lister.get({ namespace: '', name: nodeName });
    const machineAddress = nameServer?.address ?? nodeHost?.machineAddress ?? internalIpOf(node);
    const builtIn = builtInPorts(slices.list(), nodes.list(), machineAddress);
    const objects = { policies, pods: pods.list(), namespaces: namespaces.list(), builtIn };
    return planIsolation(objects, nodeName, node ? podCidrsOf(node) : []);
  }

  /** From the first policy on: a cluster without any need not keep all its pods on each node. */
  private async followPeers(): Promise<Peers> {
    const { informers, watches, startup, sync } = this;
    const [pods, namespaces, nodes] = [informers.for(Pod), informers.for(Namespace), informers.for(Node)];
    const slices = watches.for(EndpointSlice);
    for (const source of [informers, watches]) await startup.run(source);
    for (const informer of [pods, namespaces, nodes, slices])
      await startup.run(informer.onChange(() => sync.request()));
    return { pods: pods.lister, namespaces: namespaces.lister, nodes: nodes.lister, slices: slices.lister };
  }
}
