import type { PacketFilter } from '@orrery/packet-filter';
import type { ProxyMode } from '@orrery/service';

export const proxyModes: readonly ProxyMode[] = ['iptables', 'nftables', 'ipvs', 'userspace'];

/** Upstream's ports. */
export const statusPorts = { healthzPort: 10_256, metricsPort: 10_249 };

/** Configuration of the proxy of one node. */
export interface KubeProxyConfig {
  readonly nodeName: string;
  /** `none`: services have addresses, but nothing on this node carries traffic to them (simulated nodes). */
  readonly mode: ProxyMode | 'none';
  /** CIDR of all pods. Services of its IP family are served. */
  readonly clusterCidr: string;
  /** The same for the other family of a dual-stack cluster. */
  readonly secondClusterCidr?: string | undefined;
  /** File of the node's network namespace. Default: that of this process. */
  readonly networkNamespace?: string;
  /** For one family. It may be any network's, so no flows or other rules are removed then. Default: iptables in the node's network namespace. */
  readonly packetFilter?: PacketFilter;
  /** Path of the kubeconfig of another cluster. Default: the cluster on the bus. */
  readonly kubeconfig?: string;
  /** Where the health checks listen, with commas between the addresses. Default: on all addresses. */
  readonly healthzBindAddress?: string;
  /** `/healthz` and `/livez`. Default: no port. */
  readonly healthzPort?: number;
  /** `/metrics` and `/proxyMode`, on loopback. Default: no port. */
  readonly metricsPort?: number;
  /** Sets upstream's timeouts of connection tracking, which nothing puts back. Default no. */
  readonly tunesConntrack?: boolean;
  /** IPv4 CIDR in the nodes' subnet. One node responds to ARP requests for each load balancer's address in it. Default: none does. */
  readonly announcedCidr?: string;
  /** With `announcedCidr`: this node takes part also while it reaches fewer than half of the servers. Default no. */
  readonly announcesWithoutQuorum?: boolean;
}

/** Of a proxy that has traffic to carry. */
export type ActiveConfig = KubeProxyConfig & { readonly mode: ProxyMode };
