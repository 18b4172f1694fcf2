import type { ObjectId } from './object-id.ts';

/**
 * - `healthy`: it is as its spec asks, which includes finished, suspended and scaled to zero.
 * - `progressing`: it is not there yet, and nothing shows that it will fail.
 * - `problem`: it has failed or is stuck. Only these are listed.
 * - `unknown`: no rule or no data decides.
 */
export type Health = 'healthy' | 'progressing' | 'problem' | 'unknown';

export interface Evidence {
  readonly source: 'status' | 'spec' | 'event' | 'log' | 'request' | 'service' | 'fault' | 'rule' | 'history';
  /** One line. */
  readonly text: string;
  /** Cluster time. */
  readonly timeMs?: number | undefined;
}

/** The container whose last log lines are evidence. */
export interface LogSource {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  /** As `kubectl logs --previous`. */
  readonly previous: boolean;
}

/** One statement in a chain from a symptom to its root cause. */
export interface Statement {
  /** Absent for what is no object, such as a stopped service or a fault. */
  readonly object?: ObjectId | undefined;
  /** For programs, in CamelCase: `NotFound`, `OOMKilled`. */
  readonly reason: string;
  /** Continues the object's name, without a full stop: `does not exist`. Without an object it is a whole clause: `the scheduler is stopped`. */
  readonly text: string;
  /** The object's fields that are at fault, the likeliest first: `spec.containers[web].image`. */
  readonly fields?: readonly string[] | undefined;
  readonly logs?: LogSource | undefined;
}

/** The write or operation that began a problem. */
export interface Origin {
  /** A whole clause: `alice changed the image of Deployment web from web:1 to web:2`. */
  readonly text: string;
  readonly user: string;
  readonly revision: number;
  readonly timeMs: number;
  readonly object?: ObjectId | undefined;
}

/** What is known about one object. It is plain JSON; its texts are single lines of bounded length, without control characters. */
export interface Diagnosis {
  /** Which object it is about. */
  readonly object: ObjectId;
  /** `healthy`, `progressing`, `problem` or `unknown`. */
  readonly health: Health;
  /** Names the object, its symptom and the root cause. */
  readonly sentence: string;
  /** From the object to the root cause. It is never empty. */
  readonly chain: readonly Statement[];
  /** The last of `chain`. */
  readonly cause: Statement;
  /** That of the root cause comes first. */
  readonly evidence: readonly Evidence[];
  /** Sentences on the object's problems with other root causes. */
  readonly also: readonly string[];
  /** Sentences on what is worth knowing, but is no problem by itself. */
  readonly notes: readonly string[];
  /** Only where there is a history. */
  readonly origin?: Origin | undefined;
}

/** The objects that suffer from one root cause. */
export interface Problem {
  /** The same for as long as the root cause is. */
  readonly key: string;
  /** Of the first affected object. */
  readonly diagnosis: Diagnosis;
  /** Owners come before their dependents. At most 100. */
  readonly affected: readonly ObjectId[];
  /** The number of all affected objects, by kind. */
  readonly counts: Readonly<Record<string, number>>;
}

/** Something that often explains a failure, but may be intended, such as a port that a NetworkPolicy blocks. */
export interface Suspect {
  readonly object: ObjectId;
  readonly reason: string;
  readonly sentence: string;
}
