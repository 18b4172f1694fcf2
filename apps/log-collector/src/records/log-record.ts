import { parseTime, tryParseJson } from '@orrery/runtime';

/** Where records come from. Consecutive records of a container share one object, so destinations can cache by identity. */
export interface LogSource {
  readonly node: string;
  readonly namespace: string;
  readonly pod: string;
  readonly podUid: string;
  readonly container: string;
  readonly restartCount: number;
  readonly labels: Readonly<Record<string, string>>;
  /** The instance, for the logs of Orrery's services. Then `namespace`, `pod`, `podUid` and `container` are empty. */
  readonly service?: string;
}

/** A line, or the lines of one stack trace. */
export interface LogRecord {
  /** Derived from the file and the line number: the same when the record is read again after a crash. */
  readonly id: string;
  /** In cluster time: RFC 3339 in UTC, with up to nine decimals. */
  readonly time: string;
  /** What outside systems get, in the same form and distinct for each record. Left out: it is `time`. */
  readonly realTime?: string | undefined;
  /** How many lines directly before it have the same `time`. Left out: 0. */
  readonly rank?: number;
  readonly stream: 'stdout' | 'stderr';
  /** Without the final line feed. */
  readonly message: string;
  /** The message, if it is a JSON object on one line. */
  readonly fields?: Readonly<Record<string, unknown>>;
  readonly source: LogSource;
}

/** `LogRecord.fields` of a message. */
export function fieldsOf(message: string): LogRecord['fields'] {
  if (message[0] !== '{' || !message.trimEnd().endsWith('}') || message.includes('\n')) return undefined;
  return tryParseJson(message) as LogRecord['fields'];
}

/** The record's real time since 1970, in nanoseconds. Its rank is added, so that lines with one timestamp stay distinct and ordered. */
export function nanosOf({ time: clusterTime, realTime, rank = 0 }: LogRecord): bigint {
  const time = realTime ?? clusterTime;
  if (time !== last.time) {
    const seconds = BigInt((parseTime(`${time.slice(0, 19)}Z`) ?? 0) / 1000);
    last = { time, nanos: seconds * 1_000_000_000n + BigInt(time.slice(20, -1).padEnd(9, '0')) };
  }
  return realTime === undefined ? last.nanos + BigInt(rank) : last.nanos;
}

let last = { time: '', nanos: 0n };

/** The record's ID for outside systems. A seed repeats the cluster's times and with them `id`, so there it includes the run. */
export function uniqueIdOf({ id, realTime }: LogRecord, runId: string): string {
  return realTime === undefined ? id : `${id}-${runId}`;
}
