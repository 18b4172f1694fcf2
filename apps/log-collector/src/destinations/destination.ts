import type { Milliseconds } from '@orrery/runtime';
import type { Part } from '@orrery/service';
import type { LogRecord } from '../records/log-record.ts';

/** The outcome of a `send`. Records that are neither retried nor rejected are stored. */
export interface Delivery {
  /** To be sent again after a backoff. */
  readonly retry?: readonly LogRecord[];
  /** The least backoff that the destination has asked for. */
  readonly retryAfterMs?: Milliseconds | undefined;
  /** How many records the destination will never take. */
  readonly rejected?: number;
  /** For the log. */
  readonly reason?: string | undefined;
}

/** Gets every record at least once, in order for each stream of a container. */
export interface Destination extends Part {
  /** The key of its cursor, and its label in metrics. */
  readonly name: string;
  /** Of a destination on the collector's own disk: why it cannot store records. */
  readonly problem?: string | undefined;
  /** Called before each pass over the logs, for a destination that must notice when the cluster's clock goes back. */
  checkClock?(): void;
  /** One call at a time. A rejection means that all records are sent again. */
  send(records: readonly LogRecord[], signal: AbortSignal): Promise<Delivery>;
}
