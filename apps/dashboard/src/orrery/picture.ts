/** What the page draws. Plain data, shared by server and page. */
export interface Picture {
  /** Health, faults and bus traffic are known only live. */
  readonly isLive: boolean;
  /** Of the services that run once or more in the cluster. */
  readonly instances: readonly InstanceView[];
  /** The NATS servers, as their launchers report them. Left out in the past; empty without a launcher, like `hosts`. */
  readonly brokers?: readonly HostedInstance[] | undefined;
  readonly hosts?: readonly HostView[] | undefined;
  /** Those that are drawn one by one. */
  readonly nodes: readonly NodeView[];
  /** All other nodes. */
  readonly belt: BeltView | undefined;
  /** `undefined` until the API server has listed the nodes and pods. */
  readonly totals: Totals | undefined;
  /** Users that are none of the cluster's services, the busiest first. */
  readonly clients: readonly string[];
  readonly flows: readonly Flow[];
  /** From the causes in the log, the busiest first; `undefined` without a history. */
  readonly writers: Writers | undefined;
  /** Why nodes and pods may be out of date. */
  readonly problem: string | undefined;
}

/** `unknown`: in the past, or not polled yet. `silent`: it does not respond. Only a launcher knows what is `stopped`. */
export type Health = 'healthy' | 'starting' | 'unhealthy' | 'silent' | 'stopped' | 'unknown';

export interface InstanceView {
  /** As `orrery status` names it: `kubelet-node-1`. */
  readonly unit: string;
  readonly service: string;
  readonly health: Health;
  /** Left out for a service without a leader. */
  readonly leader?: boolean | undefined;
  readonly faults: readonly FaultView[];
  /** Its last response. */
  readonly status?: StatusView | undefined;
}

/** A row of `orrery status`. */
export interface HostedInstance extends InstanceView {
  /** What is wrong, or empty. */
  readonly message: string;
}

export interface HostView {
  readonly node: string;
  /** Empty in a cluster that other hosts cannot join. */
  readonly address: string;
  readonly isServer: boolean;
  readonly state: 'reachable' | 'starting' | 'unreachable' | 'unknown';
  /** Why it is unreachable or unknown. */
  readonly problem?: string | undefined;
  readonly instances: readonly HostedInstance[];
}

export interface StatusView {
  readonly version: string;
  readonly processId: number;
  readonly uptimeMs: number;
  readonly ownProcess: boolean;
  readonly checks: readonly { readonly name: string; readonly healthy: boolean; readonly message: string }[];
  /** Applied or consumed, and how far that is behind the newest revision. Left out for an instance that does not read the log. */
  readonly progress?: { readonly revision: number; readonly lag: number } | undefined;
}

export interface FaultView {
  readonly kind: string;
  /** As `orrery chaos inject` takes it. */
  readonly text: string;
  readonly remainingMs: number;
  /** A frozen process cannot be told to go on. */
  readonly canEnd: boolean;
}

export interface PodCounts {
  readonly running: number;
  readonly pending: number;
  readonly failing: number;
  readonly completed: number;
}

export interface NodeView {
  readonly name: string;
  readonly ready: boolean;
  readonly cordoned: boolean;
  readonly pods: PodCounts;
  /** Empty in the past, and for a node whose services are not on this cluster's bus. */
  readonly instances: readonly InstanceView[];
}

export interface BeltView {
  readonly count: number;
  readonly notReady: number;
  /** The first of those that match the search. */
  readonly listed: readonly Pick<NodeView, 'name' | 'ready' | 'pods'>[];
}

export interface Totals {
  readonly nodes: number;
  readonly nodesReady: number;
  readonly pods: PodCounts;
  readonly unscheduled: number;
}

/** `request`: to the API, or from it to storage. `write`: counted in the log, where requests are not known. */
export type FlowKind = 'request' | 'log' | 'raft' | 'write';

/** Between two bodies: `instance/UNIT`, `node/NAME`, `client/USER`, `belt`, or any replica of `api` or `storage`. */
export interface Flow {
  readonly from: string;
  readonly to: string;
  readonly kind: FlowKind;
  readonly perSecond: number;
}

export interface Writers {
  /** The time before the moment that was counted. */
  readonly windowMs: number;
  readonly users: readonly { readonly user: string; readonly writes: number }[];
}

/** What a viewer has chosen. */
export interface PictureQuery {
  /** A node that is drawn, however many there are. */
  readonly node?: string | undefined;
  /** Part of a name in the belt. */
  readonly search?: string | undefined;
}

export interface FaultRequest {
  readonly kind: 'kill' | 'pause' | 'cut';
  /** One of the two. */
  readonly instance?: string | undefined;
  readonly node?: string | undefined;
  readonly duration?: string | undefined;
}

export interface ServiceLog {
  readonly lines: readonly ServiceLogLine[];
  /** Why there are none. */
  readonly unavailable?: string;
}

export interface ServiceLogLine {
  readonly time: string;
  readonly level: string;
  readonly text: string;
}
