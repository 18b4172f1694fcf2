import type { PortRange } from '@orrery/service';

/** The name server's user in the API. */
export const dnsUser = 'system:dns';

/** Configuration of the cluster's name server. */
export interface DnsConfig {
  /** In lower case, without a dot at either end: `cluster.local`. */
  readonly clusterDomain: string;
  /** Cluster IP of the Service `kube-dns`, which pods ask. */
  readonly serviceIp: string;
  /** IPv4 address to listen on. The ports are free ones, which the service's EndpointSlice tells. */
  readonly bindAddress: string;
  /** Those ports are the first free ones of this range. Default: ephemeral ones. */
  readonly ports?: PortRange;
  /** The address at which nodes reach those ports. */
  readonly advertiseAddress: string;
  /** Absolute path of the `resolv.conf` whose servers are asked for names outside the cluster. Left out: only those of the ConfigMap `kube-dns`. */
  readonly resolvConf?: string;
  /** Addresses of names outside the cluster's domain, which are then not forwarded. */
  readonly hosts?: Readonly<Record<string, readonly string[]>> | undefined;
  /** The node of this server, where each of several servers runs an instance with its own EndpointSlice. Default: this is the only instance. */
  readonly serverNode?: string;
  /** Path of a kubeconfig: the service works for that cluster, which may be any Kubernetes, over HTTPS. Default: the cluster that it is part of. */
  readonly kubeconfig?: string;
}
