/** What clients saw of a cluster. Times are milliseconds since the epoch; an endpoint is `apiserver-N` or `load-balancer`. */
export interface History {
  readonly writes: Write[];
  readonly reads: Read[];
  readonly watches: Watch[];
  readonly probes: Probe[];
}

export interface Span {
  readonly start: number;
  readonly end: number;
}

/** One state of a ConfigMap. */
export interface Version {
  readonly name: string;
  readonly revision: number;
  /** Of the write that made it: no two writes have the same. */
  readonly writeId: string;
}

export interface Write extends Span {
  readonly endpoint: string;
  /** `undefined`: it failed, and may have been carried out or not. */
  readonly acknowledged: Version | undefined;
}

/** A GET of an object whose creation was acknowledged before; `stale` is a 404. */
export interface Read extends Span {
  readonly endpoint: string;
  readonly outcome: 'ok' | 'failed' | 'stale';
}

export interface List {
  readonly revision: number;
  readonly items: readonly Version[];
}

/** A list and the events after it, over any number of connections, each of which resumes at the last event. */
export interface Watch {
  readonly endpoint: string;
  readonly list: List;
  readonly events: (Version & { readonly at: number })[];
  /** When it got 410. The endpoint's next `Watch` begins with the relist. */
  expiredAt?: number;
}

/** `/readyz` of one API server, or `orrery status --check`, which speaks for all endpoints. */
export interface Probe extends Span {
  readonly source: string | 'status';
  readonly isHealthy: boolean;
}

/** The revision up to which the watch's client believes that it has seen everything. */
export function positionOf({ list, events }: Watch): number {
  return events.at(-1)?.revision ?? list.revision;
}
