import type { PortRange } from '@orrery/service';

/** The service's user in the API. */
export const ingressUser = 'system:ingress-controller';
/** IngressClasses and GatewayClasses with this controller are served. */
export const controllerName = 'orrery.local/ingress-controller';
/** Of the IngressClass and the GatewayClass that the controller makes. */
export const className = 'orrery';
export const gatewayGroup = 'gateway.networking.k8s.io';

export interface IngressConfig {
  /** IPv4 address to listen on. The ports are free ones, which EndpointSlices tell. Left out: pods are simulated, so no port is opened. */
  readonly bindAddress?: string;
  /** Those ports are the first free ones of this range, one for each port of the Ingresses and of each Gateway. Default: ephemeral ones. */
  readonly ports?: PortRange;
  /** The address at which nodes reach those ports. */
  readonly advertiseAddress: string;
  /** For clusters in which NetworkPolicies are another network plugin's work. Default: the controller applies them to its connections to pods. */
  readonly ignoresNetworkPolicies?: boolean;
  /** The node of this server, where each of several servers runs an instance with its own EndpointSlice. Default: this is the only instance. */
  readonly serverNode?: string;
  /** Probes an endpoint that is slow to respond, and avoids it while it is unreachable. Default no. */
  readonly ejectsEndpoints?: boolean;
  /** Path of a kubeconfig: the service works for that cluster, which may be any Kubernetes, over HTTPS. Default: the cluster that it is part of. */
  readonly kubeconfig?: string;
}
