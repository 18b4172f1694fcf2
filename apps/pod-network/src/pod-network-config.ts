import type { PacketFilter } from '@orrery/packet-filter';
import type { Disk } from '@orrery/runtime';
import type { ProxyMode } from '@orrery/service';
import type { HostAccess } from './masquerading/host-access.ts';
import type { NodeNetwork } from './node-network/node-network.ts';

/** Configuration of the network agent of one node. */
export interface PodNetworkConfig {
  readonly nodeName: string;
  /** `none`: pods of this node have no network of ours (simulated nodes). `external`: the node is only prepared for another network plugin. */
  readonly mode: 'bridge' | 'external' | 'none';
  /** Where the container runtime looks for its network configuration: as a disk, for writing. */
  readonly cniConfig: Disk;
  /** Absolute path of the folder in which the address plugin keeps what it has given out. */
  readonly addressesFolder: string;
  /** Name of the bridge that pods are connected to. At most 15 characters. */
  readonly bridge: string;
  /** Name of the device that swallows what no route or rule has caught. At most 15 characters. */
  readonly sink: string;
  /** IPv4 CIDR of all pods, and of all cluster IPs. */
  readonly clusterCidr: string;
  readonly serviceCidr: string;
  /** The same for IPv6, in a dual-stack cluster. */
  readonly ipv6?: { readonly clusterCidr: string; readonly serviceCidr: string };
  /** Other nodes may lie behind routers: their pods are reached through VXLAN, for which the pods' MTU leaves room. */
  readonly tunnels?: boolean;
  /** With `tunnels`: also to nodes of the same subnet, because the network between them drops packets with pods' addresses. */
  readonly alwaysTunnels?: boolean;
  /** Cluster DNS, where it runs on another machine. NetworkPolicies expect the ingress controller at the same address. */
  readonly nameServer?: { readonly address: string; readonly serviceIp: string };
  /** Path of a kubeconfig, with which the API is followed over HTTPS. Default: over the bus. */
  readonly kubeconfig?: string;
  /** IPv4 CIDR of the load balancers' addresses, where the cluster gives them out. */
  readonly loadBalancerCidr?: string;
  /** Sets `arp_ignore`. With IPVS every node has the load balancers' addresses, and would respond to ARP requests for them. */
  readonly strictArp?: boolean;
  /** The ports of the node that pods reach whatever its firewall says. Default: none. */
  readonly hostAccess?: HostAccess;
  /** In the modes `ipvs` and `userspace`, traffic to Services passes the node's INPUT rules, and is accepted too. */
  readonly proxyMode?: ProxyMode;
  /** Where the node is a network namespace of the machine that this process runs on. Default: the node is the machine. */
  readonly nodeHost?: {
    /** File of the namespace. */
    readonly networkNamespace: string;
    /** The two ends of the link between node and machine. */
    readonly address: string;
    readonly machineAddress: string;
    readonly ipv6Address?: string | undefined;
    /** Has no effect: cluster DNS is found by its EndpointSlice. */
    readonly dnsServiceIp?: string | undefined;
  };
  /** Default: the node's network namespace. */
  readonly network?: NodeNetwork;
  readonly packetFilter?: PacketFilter;
}
