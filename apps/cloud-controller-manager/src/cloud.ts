import type { LoadBalancerIngress, NodeAddress, ObjectKey, ServiceSpec } from '@orrery/api/objects';

/** What a cloud does for a cluster. Each call may be repeated at any time; one that rejects is told in an event and tried again. */
export interface Cloud {
  /** `undefined` for a node that is not this cloud's, which is left alone. */
  instance(node: { readonly name: string; readonly providerID?: string }): Promise<Instance | undefined>;
  /** Makes or changes the load balancer, and answers its addresses; `undefined` where somebody else looks after it. */
  ensureLoadBalancer(balancer: LoadBalancer): Promise<LoadBalancerIngress[] | undefined>;
  /** Succeeds also where there is none. */
  deleteLoadBalancer(service: ObjectKey): Promise<void>;
  /** Makes these routes the cluster's only ones. Left out, or answering `false`: the cloud does not route pods. */
  keepRoutes?(routes: readonly PodRoute[]): Promise<boolean>;
}

/** The machine behind a node. */
export interface Instance {
  /** Counts only while the node is not Ready: `stopped` taints it, `gone` deletes it. Default `running`. */
  readonly state?: 'running' | 'stopped' | 'gone';
  readonly providerID?: string;
  readonly type?: string;
  readonly region?: string;
  readonly zone?: string;
  /** Beside the kubelet's own InternalIP and Hostname. Left out: the node's stay. */
  readonly addresses?: readonly NodeAddress[];
}

export interface CloudNode {
  readonly name: string;
  readonly addresses: readonly NodeAddress[];
}

/** Has the key of its Service. */
export interface LoadBalancer extends ObjectKey {
  readonly annotations: Readonly<Record<string, string>>;
  readonly spec: ServiceSpec;
  /** Those that can take its traffic now, sorted by name. */
  readonly nodes: readonly CloudNode[];
}

export interface PodRoute {
  readonly cidr: string;
  readonly node: CloudNode;
}
