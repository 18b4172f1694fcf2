/** The service's user in the API. */
export const loadBalancerUser = 'system:load-balancer';

export interface LoadBalancerConfig {
  /** The addresses to give out: an IPv4 `/24`. */
  readonly cidr: string;
  /** Addresses of the nodes to which the machine routes, by name. Left out: no routes, because the machine is the node. */
  readonly nodeAddresses?: Readonly<Record<string, string>>;
}
