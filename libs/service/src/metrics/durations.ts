import type { Clock, Milliseconds } from '@orrery/runtime';
import type { Histogram, MetricOptions, MetricsRegistry, Series } from './metrics-registry.ts';

/** Seconds: the default of Prometheus' clients. */
export const defaultBuckets = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** `count` upper bounds from `first`, each `factor` times the one before. */
export function exponentialBuckets(first: number, factor: number, count: number): number[] {
  return Array.from({ length: count }, (_, power) => Number((first * factor ** power).toPrecision(15)));
}

/** A histogram of seconds, on the host's monotonic clock. */
export class Durations {
  private readonly series: Series<Histogram>;

  constructor(
    registry: MetricsRegistry,
    private readonly clock: Clock,
    options: MetricOptions & { readonly buckets?: readonly number[] },
  ) {
    this.series = registry.histogram({ buckets: defaultBuckets, ...options });
    if (!options.labels) this.series.of();
  }

  /** Observes the time since `startedAt`, a reading of the monotonic clock. */
  since(startedAt: Milliseconds, ...labels: string[]): void {
    this.series.of(...labels).observe((this.clock.monotonic() - startedAt) / 1_000);
  }

  /** Times `work`, and returns its own promise: callers continue in the same order as without. */
  time<T>(work: () => Promise<T>, ...labels: string[]): Promise<T> {
    const startedAt = this.clock.monotonic();
    const outcome = work();
    const observe = () => this.since(startedAt, ...labels);
    outcome.then(observe, observe);
    return outcome;
  }

  /** As `time`, for a metric whose last label is the result: `success` or `error`. */
  timeResult<T>(work: () => Promise<T>, ...labels: string[]): Promise<T> {
    const startedAt = this.clock.monotonic();
    const outcome = work();
    outcome.then(
      () => this.since(startedAt, ...labels, 'success'),
      () => this.since(startedAt, ...labels, 'error'),
    );
    return outcome;
  }
}
