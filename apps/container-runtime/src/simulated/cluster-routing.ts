/** The pod that opens a connection. */
export interface Client {
  readonly namespace: string;
  readonly name: string;
  /** Its status may not have this yet. */
  readonly ip: string;
}

export interface Target {
  readonly ip: string;
  readonly port: number;
  readonly protocol: 'TCP' | 'UDP';
}

export interface ServiceRoute {
  /** Where kube-proxy would send a new connection. */
  readonly endpoints: readonly Target[];
  /** False where a program that does not run here may write its endpoints, as for a Service without a selector. */
  readonly isComplete: boolean;
}

/** What cluster DNS, kube-proxy and the NetworkPolicy agent would do with the connections of simulated pods. */
export interface ClusterRouting {
  /** Comes before the other calls. The first starts to watch the cluster. */
  synced(): Promise<void>;
  /** No addresses: the name does not exist, or the client cannot ask for it. `foreign`: other DNS servers would answer. */
  lookUp(client: Client, host: string): readonly string[] | 'foreign';
  /** Undefined unless the target is a cluster IP. */
  route(client: Client, target: Target): ServiceRoute | undefined;
  /** The IPs of all pods, ready or not, behind the Service of this name or cluster IP. */
  members(client: Client, host: string): readonly string[];
  /** Whether NetworkPolicies let the client connect to a pod. */
  allows(client: Client, target: Target): boolean;
}
