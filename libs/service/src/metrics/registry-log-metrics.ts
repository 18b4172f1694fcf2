import { type Bus, type LogEntry, LogExpiredError, type LogPosition, SlowConsumerError } from '@orrery/bus';
import { registryv1 } from '@orrery/proto';
import type { Clock, Milliseconds } from '@orrery/runtime';
import { orElse } from '@orrery/runtime';
import { exponentialBuckets } from './durations.ts';
import { type Histogram, type MetricsRegistry, onFirstUse, type Series, type Value } from './metrics-registry.ts';

/** An entry has to be decoded for its commit time, so at most one is in this time. */
const sampleInterval: Milliseconds = 100;
/** 1 ms to 65 s. */
const buckets = exponentialBuckets(0.001, 2, 17);

/** How far one instance has written and consumed the registry log, and how late entries reach it. */
export class RegistryLogMetrics {
  private readonly delivery: () => Histogram;
  private readonly errors: Series<Value>;
  private appendedRevision: LogPosition | undefined;
  private nextSampleAt: Milliseconds = Number.NEGATIVE_INFINITY;

  constructor(
    registry: MetricsRegistry,
    private readonly clock: Clock,
    bus: Pick<Bus, 'consumedPosition'>,
    entries: { readonly appended: number; readonly consumed: number },
  ) {
    const show = (type: 'counter' | 'gauge', name: string, help: string, read: () => number | undefined) =>
      registry.computed(type, { name: `orrery_registry_log_${name}`, help }, () => {
        const value = read();
        return value === undefined ? [] : [[[], value]];
      });
    registry.defer(() => {
      show('counter', 'appended_entries_total', 'Attempts to append an entry.', () => entries.appended);
      show('counter', 'consumed_entries_total', 'Entries consumed.', () => entries.consumed);
      show('gauge', 'appended_revision', 'Newest revision that this instance appended.', () => this.appendedRevision);
      show(
        'gauge',
        'consumed_revision',
        'Revision up to which all consumers of this instance have their entries.',
        () => bus.consumedPosition?.(),
      );
    });
    const delivery = registry.histogram({
      name: 'orrery_registry_log_delivery_duration_seconds',
      help: 'Time from the commit of an entry until this instance consumed it; sampled up to ten times a second.',
      buckets,
    });
    this.delivery = onFirstUse(() => delivery.of());
    this.errors = registry.counter({
      name: 'orrery_registry_log_consumer_errors_total',
      help: 'Consumers that ended with an error, and had to resume or list again.',
      labels: ['reason'],
    });
  }

  /** Also where the append fails: consumers are then behind the store all the same. */
  appending({ position }: LogEntry): void {
    this.appendedRevision = position;
  }

  /** Returns how late the entry is, if it is sampled. */
  consumed({ data }: LogEntry): Milliseconds | undefined {
    const now = this.clock.monotonic();
    if (now < this.nextSampleAt) return undefined;
    this.nextSampleAt = now + sampleInterval;
    const committedAt = commitTimeOf(data);
    if (committedAt === 0) return undefined;
    const lateBy = Math.max(0, this.clock.now() - committedAt);
    this.delivery().observe(lateBy / 1_000);
    return lateBy;
  }

  consumerFailed(error: unknown): void {
    const other = error instanceof SlowConsumerError ? 'slow_consumer' : 'error';
    this.errors.of(error instanceof LogExpiredError ? 'expired' : other).add();
  }
}

/** 0 on etcd, which has no commit times. A damaged entry is for its consumer to report. */
function commitTimeOf(data: Uint8Array): Milliseconds {
  return orElse(() => registryv1.Event.decode(data).commitTimeMs, 0);
}
