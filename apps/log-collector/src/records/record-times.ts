import { type Clock, formatMicroTime, type Milliseconds } from '@orrery/runtime';
import type { LogRecord } from './log-record.ts';

/** Clocks that differ by less show the same time. */
export const clockTolerance: Milliseconds = 1_000;

/**
 * Gives records both times where the cluster's clock is not the real one. Containers log in cluster time and Orrery's services in real time; the other
 * time is that of collection.
 */
export class RecordTimes {
  private lastMs: Milliseconds = 0;
  /** Counts the records of `lastMs`. As nanoseconds, it keeps their real times distinct and in order. */
  private nanos = 0;

  constructor(
    private readonly cluster: Clock,
    private readonly real: Clock,
  ) {}

  stamp(records: readonly LogRecord[]): readonly LogRecord[] {
    const [clusterMs, realMs] = [this.cluster.now(), this.real.now()];
    const future = formatMicroTime(realMs + clockTolerance);
    // A restore may have reset the clock since a line was written.
    if (Math.abs(clusterMs - realMs) < clockTolerance && records.every(({ time }) => time <= future)) return records;
    if (realMs !== this.lastMs) [this.lastMs, this.nanos] = [realMs, 0];
    const time = formatMicroTime(clusterMs);
    const collected = formatMicroTime(realMs);
    return records.map((record) =>
      record.source.service === undefined
        ? { ...record, realTime: this.distinct(collected) }
        : { ...record, time, rank: 0, realTime: this.distinct(record.time) },
    );
  }

  private distinct(time: string): string {
    const milliseconds = time.slice(20, -1).padEnd(3, '0').slice(0, 3);
    return `${time.slice(0, 19)}.${milliseconds}${String(this.nanos++ % 1e6).padStart(6, '0')}Z`;
  }
}
