import { type EndpointSlice, isOnPodNetwork, type Node, type Pod, type Service } from '@orrery/api/objects';
import { allowsConnection, ipv4, routedPorts } from '@orrery/api/routing';
import { simulatedRuntimeName } from '@orrery/api/simulation';
import type { Address, Client, ClusterRouting, ServiceRoute, Target } from '../simulated/cluster-routing.ts';
import { resolveName } from './resolve-name.ts';
import type { RoutingWatch } from './routing-watch.ts';
import type { RoutingObjects } from './watch-routing.ts';

/** Routes the connections of simulated pods with the code of cluster DNS, kube-proxy and the pod network. See ADR 0089. */
export class SimulatedRouting implements ClusterRouting {
  constructor(private readonly watch: RoutingWatch) {}

  private get objects(): RoutingObjects | undefined {
    return this.watch.objects;
  }

  synced(): Promise<void> {
    return this.watch.synced();
  }

  lookUp(client: Client, host: string): readonly Address[] | 'foreign' {
    const { objects } = this;
    if (!objects) return 'foreign';
    if (ipv4(host)) return [this.addressOf(host, [])];
    const found = resolveName(objects, this.podOf(client), host);
    return found === 'foreign' ? found : found.map((ip) => this.addressOf(ip, objects.slices.byIndex('address', ip)));
  }

  route(client: Client, { ip, port, protocol }: Target): ServiceRoute | undefined {
    const [service] = this.objects?.services.byIndex('address', ip) ?? [];
    if (!service) return undefined;
    const slices = this.slicesOf(service);
    const topology = { nodeName: this.podOf(client).spec.nodeName ?? '', zone: undefined };
    const routed = routedPorts(service, slices, ip.includes(':') ? 'IPv6' : 'IPv4', topology).find(
      (one) => one.port === port && one.protocol === protocol.toLowerCase(),
    );
    const usable = (routed?.internalLocal ? routed.local : routed?.cluster) ?? [];
    return {
      endpoints: usable.map((one) => ({ ...this.addressOf(one.ip, slices), port: one.port, protocol })),
      isComplete: Object.keys(service.spec.selector ?? {}).length > 0,
    };
  }

  members(client: Client, host: string): readonly string[] {
    const [name = '', namespace = client.namespace] = host.split('.');
    const service =
      this.objects?.services.byIndex('address', host)[0] ?? this.objects?.services.get({ namespace, name });
    return (service ? this.slicesOf(service) : [])
      .flatMap(({ endpoints }) => endpoints ?? [])
      .flatMap(({ addresses }) => addresses);
  }

  allows(client: Client, { ip, owner, port, protocol }: Target): boolean {
    const { objects } = this;
    const server = owner && objects?.pods.get(owner);
    if (!objects || !server || !isOnPodNetwork(server)) return true;
    const concerned = new Set([client.namespace, server.metadata.namespace ?? '']);
    const policies = [...concerned].flatMap((namespace) => objects.policies.list(namespace));
    if (policies.length === 0) return true;
    return allowsConnection(
      { policies, namespaces: objects.namespaces.list() },
      this.podOf(client),
      // Its EndpointSlice may be ahead of its status.
      server.status.podIP ? server : { ...server, status: { podIP: ip } },
      port,
      protocol,
    );
  }

  /** If the API cannot say, the connection fails rather than passes. */
  async isSimulatedNode(name: string): Promise<boolean> {
    const isSimulated = (node: Node | undefined) =>
      node?.status.nodeInfo?.containerRuntimeVersion.startsWith(`${simulatedRuntimeName}:`) === true;
    return (await this.objects?.readNode(name).then(isSimulated, () => true)) ?? true;
  }

  /** A static pod has no object, and one that was deleted by force may still run. */
  private podOf({ namespace, name, ip }: Client): Pod {
    const pod = this.objects?.pods.get({ namespace, name }) ?? {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace, name, uid: '', creationTimestamp: '', resourceVersion: '' },
      spec: { containers: [] },
    };
    return { ...pod, status: { podIP: ip } };
  }

  private slicesOf({ metadata: { name, namespace } }: Service): readonly EndpointSlice[] {
    return this.objects?.slices.byIndex('service', `${name}.${namespace}`) ?? [];
  }

  /** `slices` name the pod if the IP is not its first. */
  private addressOf(ip: string, slices: readonly EndpointSlice[]): Address {
    const endpoints = slices.flatMap((slice) => slice.endpoints ?? []).filter(({ addresses }) => addresses[0] === ip);
    const { targetRef, nodeName } = endpoints.find(({ conditions }) => conditions?.ready) ?? endpoints[0] ?? {};
    const pods = this.objects?.pods.byIndex('address', ip) ?? [];
    // A pod that has lost its sandbox keeps the IP in its status for a while.
    const pod = pods.find(({ metadata }) => metadata.uid === targetRef?.uid) ?? pods.at(-1);
    const { namespace = '', name = '', uid } = pod?.metadata ?? targetRef ?? {};
    if (!uid) return { ip };
    return { ip, owner: { namespace, name, uid, node: pod?.spec.nodeName ?? nodeName ?? '' }, isAlias: !pod };
  }
}
