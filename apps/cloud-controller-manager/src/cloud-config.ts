import type { Cloud } from './cloud.ts';

/** The service's user in the API. */
export const cloudUser = 'system:cloud-controller-manager';

export type CloudConfig = CloudChoice & CloudClusterConfig;

export interface CloudClusterConfig {
  /** Only the instance that holds the Lease `kube-system/orrery-cloud-controller-manager` works. Default: this is the only instance. */
  readonly leaderElect?: boolean;
  /** Path of a kubeconfig: the service works for that cluster, which may be any Kubernetes, over HTTPS. Default: the cluster that it is part of. */
  readonly kubeconfig?: string;
}

/** The cloud: this machine, a server that speaks the protocol of docs/guides/network.md, or one in code. */
export type CloudChoice = MachineCloudConfig | { readonly url: string } | { readonly cloud: Cloud };

export interface MachineCloudConfig {
  /** The addresses of load balancers: an IPv4 CIDR from `/24` to `/30`, without its first and last address. */
  readonly cidr: string;
  /** Names of the machine's nodes. Left out: nodes are left alone. */
  readonly nodes?: readonly string[];
  /** Precedes a node's name in its provider ID. Default `orrery://`. */
  readonly providerIdPrefix?: string;
  /** Addresses of the nodes to which the machine routes, by name. Left out: no routes, because the machine is the node. */
  readonly nodeAddresses?: Readonly<Record<string, string>>;
}
