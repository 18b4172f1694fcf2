import type { ReleaseChoice } from '@orrery/api/objects';
import type { NodeRootSettings } from '@orrery/runtime';
import type { PortRange } from '../servers/server-ports.ts';
import type { TracingConfig } from '../tracing/tracing-config.ts';
import type { ClusterCertificates } from './cluster-certificates.ts';
import type { ClusterLayout } from './cluster-layout.ts';

/** A cluster for which services are planned. All paths are absolute, all keys PEM. */
export interface PlannedCluster extends ReleaseChoice {
  readonly containers: 'runc' | 'simulated';
  /**
   * With simulated pods: the cluster has what applications wait for when they are installed. That is a default StorageClass, addresses for load
   * balancers and Ingresses, stubs for `simulatedBackends`, and placeholders for Secrets that simulated pods would create.
   */
  readonly addOns?: boolean;
  /** Images are mapped from the start. Like `addOns`, it turns on the simulated cert-manager and the warnings about containers that did not run. */
  readonly runsLocalBinaries?: boolean;
  /** A simulated Job, Helm test or operator fails where it would pass without running. Default true. */
  readonly runStrict?: boolean;
  /** Nodes make volumes for claims. Left out: they do with real containers or `addOns`. */
  readonly volumeProvisioner?: boolean;
  /** Left out: `auto` with `addOns`, else `unreachable`. */
  readonly simulatedBackends?: SimulatedBackendMode;
  /** API servers serve the control API, to which the launcher responds. */
  readonly controlApi?: boolean;
  /**
   * In a cluster that has had several servers: the number of the one that is planned, whose node is the only one in `nodes`. Each server runs one
   * instance of every service of the cluster, named after this number.
   */
  readonly serverNumber?: number | undefined;
  /** Names of the nodes. */
  readonly nodes: readonly string[];
  /** Members of the storage service; 0 where an etcd cluster keeps the objects. */
  readonly storageReplicas: number;
  /** Storage serves etcd's clients on loopback: the first member on this port, the next ones on the next. */
  readonly etcdPort?: number;
  readonly apiPort: number;
  /** Where services serve their metrics over HTTPS. Left out: nowhere. */
  readonly monitoringPorts?: MonitoringPorts;
  /** Left out: kube-proxy's default. */
  readonly proxyMode?: ProxyMode;
  /** A `KubeletConfiguration` for every node, parsed but not checked. */
  readonly kubeletConfiguration?: Readonly<Record<string, unknown>>;
  /** The CRI socket of an external runtime, which the only node uses instead of the `container-runtime` service. */
  readonly runtimeSocket?: string;
  /** Paths of the host that hostPath volumes of real containers find under other names. */
  readonly nodeMounts?: readonly NodeMount[] | undefined;
  /** `node`: each node with real containers has its own hostPaths. Default: they are the host's. */
  readonly hostPaths?: 'host' | 'node';
  /** As inside a kind cluster, the API server's endpoint has port 6443 whatever `apiPort` is, and node names resolve. */
  readonly hasKindNetwork?: boolean;
  /** The name of the kind cluster whose provider IDs and local-path provisioner this one has. */
  readonly likeKind?: string;
  /** URL of an HTTP cloud provider, or `none`. Left out: the machine is the cloud of real nodes. */
  readonly cloudProvider?: string;
  /** The recorder runs, with these limits or its defaults. Left out: it does not. */
  readonly recorder?: { readonly bytesMax?: number; readonly ageMaxMs?: number };
  /** Each node has a log collector, with these settings for its destinations. Left out: none has. */
  readonly logCollector?: object;
  /** The dashboard runs, on this port if it is free. Left out: it does not. */
  readonly dashboardPort?: number;
  /** Where services export spans. The sampling rate is the API server's: the others continue its traces. Left out: no tracing. */
  readonly tracing?: TracingConfig;
  readonly network: ClusterNetwork;
  readonly layout: ClusterLayout;
  readonly certificates: ClusterCertificates;
  /** What the cluster's services may do in the API, by their users. */
  readonly apiRights: Readonly<Record<string, ApiRights>>;
}

/**
 * How webhooks and APIServices behave whose pods are simulated. `healthy`: they allow everything and serve no resources. `unreachable`: calls fail.
 * `auto`: as `healthy`, but calls to an admission webhook fail unless its pods are allowed to be simulated.
 */
export type SimulatedBackendMode = 'auto' | 'healthy' | 'unreachable';

/** How kube-proxy carries traffic. */
export type ProxyMode = 'iptables' | 'nftables' | 'ipvs' | 'userspace';

/** Services with a port for metrics and health of their own. */
export type MonitoredName = 'controller-manager' | 'scheduler';
export type MonitoringPorts = Readonly<Partial<Record<MonitoredName, number>>>;

/** Addresses of a cluster: IPv4, its first family, but for `ipv6`. */
export interface ClusterNetwork {
  /** CIDR of all pods. */
  readonly clusterCidr: string;
  /** CIDR of all cluster IPs. */
  readonly serviceCidr: string;
  /** Where nodes, pods and the API server reach processes of this machine. */
  readonly gatewayIp: string;
  /** DNS servers that pods ask for the names of Services. Default: those of the machine, which know no Services. */
  readonly clusterDns?: readonly string[];
  /** Cluster IP of the cluster's own name server. Left out: it does not run. */
  readonly dnsServiceIp?: string;
  /** The CIDR from which Services of the type LoadBalancer get an address. Left out: they get none. */
  readonly loadBalancerCidr?: string;
  /** `loadBalancerCidr` is part of the hosts' network, where its addresses are announced with ARP. */
  readonly announcesLoadBalancers?: boolean;
  /** Also by nodes that reach fewer than half of the servers. */
  readonly announcesWithoutQuorum?: boolean;
  /** The nodes that are hosts of their own, by name. Other nodes have the machine's network. */
  readonly hosts?: Readonly<Record<string, NodeHost>>;
  /** The second family of a dual-stack cluster. */
  readonly ipv6?: Pick<ClusterNetwork, 'clusterCidr' | 'serviceCidr' | 'gatewayIp'>;
  /** Nodes may be other machines. `gatewayIp` is then the address at which they reach this one. */
  readonly spansMachines?: boolean;
  /** Pod traffic between hosts goes through VXLAN also within a subnet. */
  readonly alwaysTunnels?: boolean;
  /** Where cluster DNS, the metrics API and Ingress listen on each server. Default: on ephemeral ports. */
  readonly serverPorts?: PortRange;
  /** `none`: a network plugin from elsewhere connects the pods. */
  readonly cni?: 'none';
}

/** An address or range of the cluster in each of its families, IPv4 first. */
export function inEachFamily<Key extends 'clusterCidr' | 'serviceCidr' | 'gatewayIp'>(
  network: Readonly<Record<Key, string>> & { readonly ipv6?: Readonly<Record<Key, string>> },
  key: Key,
): string[] {
  return network.ipv6 ? [network[key], network.ipv6[key]] : [network[key]];
}

/** A node with a network and a host name of its own on this machine. */
export interface NodeHost {
  readonly address: string;
  /** In a dual-stack cluster. */
  readonly ipv6Address?: string;
  /** Files to which its namespaces are bound. */
  readonly namespaces: { readonly network: string; readonly uts: string };
  /** With a network plugin from elsewhere, whose files the nodes cannot share. */
  readonly root?: NodeRootSettings;
}

/** What a user may do in the API. */
export type ApiRights = 'everything' | readonly ApiRule[];

/** Allows each of the verbs on each of the resources, as a rule of a ClusterRole: `*` stands for all, `pods/status` for a subresource. */
export interface ApiRule {
  readonly verbs: readonly string[];
  /** Empty for the core group. */
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  /** The only namespace in which the rule holds. Default: all. */
  readonly namespace?: string;
}

/** One instance of a service that is to run. */
export interface PlannedInstance {
  /** Unique among the instances of the service: `storage-1`, or the node's name. */
  readonly instance: string;
  /** Which one it is, from 0. */
  readonly index: number;
  /** Where it runs, for a service that runs on each node; empty for others. */
  readonly node: string;
}

/** What becomes of a simulated Job, hook or operator that does not really run: nothing, a warning, or a failure. */
export type RunChecks = 'off' | 'warn' | 'strict';

/** With `runStrict: false`, only clusters for whole applications get warnings: the others simulate their pods on purpose. */
export function plannedRunChecks({ containers, addOns, runsLocalBinaries, runStrict }: PlannedCluster): RunChecks {
  if (containers !== 'simulated') return 'off';
  if (runStrict !== false) return 'strict';
  return addOns || runsLocalBinaries ? 'warn' : 'off';
}

/** A path of the host as a node has it. */
export interface NodeMount {
  /** Default: every node. */
  readonly node?: string | undefined;
  /** Absolute. */
  readonly hostPath: string;
  /** Absolute and normalized. */
  readonly nodePath: string;
  /** Pods cannot write to it. */
  readonly readOnly: boolean;
}

/** The addresses of a kind cluster's real nodes, by name, for pods to resolve. `undefined` for any other cluster. */
export function resolvableNodes({
  hasKindNetwork,
  containers,
  nodes,
  network,
}: PlannedCluster): Record<string, string[]> | undefined {
  if (!hasKindNetwork || containers !== 'runc') return undefined;
  return Object.fromEntries(
    nodes.map((node) => {
      const own = network.hosts?.[node];
      return [
        node,
        own ? [own.address, ...(own.ipv6Address ? [own.ipv6Address] : [])] : inEachFamily(network, 'gatewayIp'),
      ];
    }),
  );
}
