import type { Pod } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';

/** A pod that waits for a node. */
export interface QueuedPod {
  readonly pod: Pod;
  /** The revision of the change that brought it back from the unschedulable pods. */
  readonly helpedBy?: number | undefined;
  /** When it came in, or was tried last; earlier goes first among equals. */
  readonly since: Milliseconds;
  /** How often it has been tried. */
  readonly attempts: number;
  /** Plugins that have turned it down, or keep it from being tried. Empty after an error. */
  readonly rejectedBy: ReadonlySet<string>;
  /** It has not waited for the end of its last back-off: this time it does. */
  readonly wasEarly: boolean;
  /** When it could be tried for the first time, by the monotonic clock. Left out: it could not yet. */
  readonly enteredAt?: Milliseconds | undefined;
}

/** A pod that is being tried. */
export interface TakenPod extends QueuedPod {
  /** By the monotonic clock. */
  readonly takenAt: Milliseconds;
}

export interface WaitingPod extends QueuedPod {
  /** Not before this, unless nothing else is to be done. */
  readonly retryAt: Milliseconds;
  /** A plugin keeps it from being tried at all. */
  readonly isGated?: boolean;
}

/** Pods by what they wait for, in upstream's words. */
export interface QueueSizes {
  readonly active: number;
  readonly backoff: number;
  readonly unschedulable: number;
  readonly gated: number;
}
