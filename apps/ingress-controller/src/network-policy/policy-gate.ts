import { isOnPodNetwork, Namespace, NetworkPolicy, Pod, servicePodNamespace } from '@orrery/api/objects';
import { CoalescedSync, type Informer, type Informers, type Lister } from '@orrery/client';
import type { Host } from '@orrery/runtime';
import { Startup } from '@orrery/service';
import type { Endpoint, EndpointGate } from '../references/endpoint-pools.ts';
import { admits } from './admits.ts';

/** Applies NetworkPolicies to the controller's own connections. Packet rules cannot: to them these look like the kubelet's probes. */
export class PolicyGate implements EndpointGate {
  generation = 0;
  private readonly startup = new Startup();
  private readonly policies: Informer<NetworkPolicy>;
  private readonly sync: CoalescedSync;
  private peers: { readonly pods: Lister<Pod>; readonly namespaces: Lister<Namespace> } | undefined;

  /** `address`: the controller's, for `ipBlock`. */
  constructor(
    private readonly address: string,
    private readonly informers: Informers,
    host: Host,
  ) {
    this.policies = informers.for(NetworkPolicy);
    this.sync = new CoalescedSync(() => this.refresh(), host.timers, host.logger);
  }

  /** Resolves when the present policies apply. `informers` must have started. */
  async start(): Promise<void> {
    const { startup, sync } = this;
    await this.refresh();
    await startup.run(sync);
    await startup.run(this.policies.onChange(() => sync.request()));
  }

  stop(): Promise<void> {
    return this.startup.stop();
  }

  admits({ host, port }: Endpoint): boolean {
    if (!this.peers) return true;
    const policies = this.policies.lister.list();
    const namespaceLabels = this.peers.namespaces.get({ namespace: '', name: servicePodNamespace })?.metadata.labels;
    const client = { service: 'ingress-controller', address: this.address, namespaceLabels } as const;
    return this.peers.pods.byIndex('address', host).every((pod) => admits(policies, pod, port, client));
  }

  /** Pods are watched from the first policy on. */
  private async refresh(): Promise<void> {
    const { informers, startup } = this;
    const changed = () => {
      this.generation += 1;
    };
    if (!this.peers && this.policies.lister.list().length > 0) {
      const pods = informers.for(Pod, { indexes: { address: addressesOf } });
      const namespaces = informers.for(Namespace);
      await informers.start();
      for (const informer of [pods, namespaces]) await startup.run(informer.onChange(changed));
      this.peers = { pods: pods.lister, namespaces: namespaces.lister };
    }
    changed();
  }
}

function addressesOf(pod: Pod): string[] {
  return isOnPodNetwork(pod) ? (pod.status.podIPs ?? []).map(({ ip }) => ip) : [];
}
