import type { EndpointSlice, Pod, Service } from '@orrery/api/objects';
import type { Client, ClusterRouting, ServiceRoute, SimulatedNetwork, Target } from '@orrery/container-runtime';
import { routedPorts } from '@orrery/kube-proxy';
import { allowsConnection } from '@orrery/pod-network';
import { Startup } from '@orrery/service';
import { resolveName } from './resolve-name.ts';
import type { RoutingObjects } from './watch-routing.ts';

/** Routes the connections of a process's simulated pods with the code of cluster DNS, kube-proxy and the pod network. See ADR 0089. */
export class SimulatedRouting implements ClusterRouting {
  private readonly startup = new Startup();
  private syncing: Promise<void> | undefined;
  private objects: RoutingObjects | undefined;

  constructor(
    private readonly network: SimulatedNetwork,
    private readonly watch: (startup: Startup) => Promise<RoutingObjects>,
  ) {}

  /** After a failure all hosts are unknown, which scripts report, and the next call tries again. */
  synced(): Promise<void> {
    this.syncing ??= this.watch(this.startup).then(
      (objects) => {
        this.objects = objects;
      },
      () => {
        this.syncing = undefined;
      },
    );
    return this.syncing;
  }

  stop(): Promise<void> {
    return this.startup.stop();
  }

  lookUp(client: Client, host: string): readonly string[] | 'foreign' {
    const { objects } = this;
    if (!objects) return 'foreign';
    const found = resolveName(objects, this.podOf(client), host);
    return found === 'foreign' ? found : found.map((ip) => this.sandboxIp(ip, objects.slices.byIndex('address', ip)));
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
      endpoints: usable.map((one) => ({ ip: this.sandboxIp(one.ip, slices), port: one.port, protocol })),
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

  allows(client: Client, { ip, port, protocol }: Target): boolean {
    const { objects } = this;
    const [server] = objects?.pods.byIndex('address', ip) ?? [];
    if (!objects || !server) return true;
    const concerned = new Set([client.namespace, server.metadata.namespace ?? '']);
    const policies = [...concerned].flatMap((namespace) => objects.policies.list(namespace));
    if (policies.length === 0) return true;
    return allowsConnection(
      { policies, namespaces: objects.namespaces.list() },
      this.podOf(client),
      server,
      port,
      protocol,
    );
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

  /** The simulated network knows a pod by its first IP, and gives one on the host's network an IP of its own. */
  private sandboxIp(address: string, slices: readonly EndpointSlice[]): string {
    if (this.network.find(address)) return address;
    const endpoints = slices
      .flatMap((slice) => slice.endpoints ?? [])
      .filter(({ addresses }) => addresses[0] === address);
    const uid = (endpoints.find(({ conditions }) => conditions?.ready) ?? endpoints[0])?.targetRef?.uid;
    return (uid && this.network.ipOf(uid)) || address;
  }
}
