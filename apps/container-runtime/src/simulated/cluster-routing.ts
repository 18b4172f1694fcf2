import type { SimulatedPod } from './simulated-network.ts';

/** The pod that opens a connection. */
export interface Client {
  readonly namespace: string;
  readonly name: string;
  /** Its status may not have this yet. */
  readonly ip: string;
}

/** A pod as its object or an EndpointSlice names it. */
export interface PodReference {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly node: string;
}

export interface Address {
  readonly ip: string;
  /** The pod that the API reports at this IP, if any. */
  readonly owner?: PodReference | undefined;
  /** The owner's sandbox has another IP: the pod is on the host's network, or this is its second IP. */
  readonly isAlias?: boolean;
}

export interface Target extends Address {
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
  /** `host` is a name or an IP. No addresses: the name does not exist, or the client cannot ask for it. `foreign`: other DNS servers would answer. */
  lookUp(client: Client, host: string): readonly Address[] | 'foreign';
  /** Undefined unless the target is a cluster IP. */
  route(client: Client, target: Target): ServiceRoute | undefined;
  /** The IPs of all pods, ready or not, behind the Service of this name or cluster IP. */
  members(client: Client, host: string): readonly string[];
  /** Whether NetworkPolicies let the client connect to a pod. */
  allows(client: Client, target: Target): boolean;
  /** Whether a simulated container runtime runs the node's pods, or did until it exited. */
  isSimulatedNode(node: string): Promise<boolean>;
}

/** What a connection to a pod finds. */
export type Sighting =
  /** `ip` is that of its sandbox. */
  | { readonly is: 'sandbox'; readonly ip: string; readonly pod: SimulatedPod }
  /** Its runtime has no such sandbox. */
  | { readonly is: 'absent' }
  /** Its runtime has exited, and all containers with it. */
  | { readonly is: 'exited' }
  /** Its runtime is frozen, or cut off from the bus. */
  | { readonly is: 'unreachable' }
  /** No simulated runtime has it, as on a node of kwok. */
  | { readonly is: 'foreign' }
  /** Its runtime, or the broker's configuration, is of a release without these requests. */
  | { readonly is: 'unknown' };

/** The pods whose sandboxes are not in this process. */
export interface RemotePods {
  /** Never rejects. */
  find(ip: string, owner: PodReference): Promise<Sighting>;
}
