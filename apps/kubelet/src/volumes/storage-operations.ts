import type { Clock } from '@orrery/runtime';
import { Durations, type MetricsRegistry, type Series, type Value } from '@orrery/service';
import { VolumePendingError } from './volume-error.ts';

const buckets = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600];

/** Times the mounts and unmounts of volumes, under upstream's names. */
export class StorageOperations {
  private readonly durations: Durations;
  private readonly errors: Series<Value>;

  constructor(
    registry: MetricsRegistry,
    private readonly clock: Clock,
  ) {
    const labels = ['volume_plugin', 'operation_name'];
    this.durations = new Durations(registry, clock, {
      name: 'storage_operation_duration_seconds',
      help: 'Time that operations on volumes took',
      labels: [...labels, 'status'],
      buckets,
    });
    this.errors = registry.counter({
      name: 'storage_operation_errors_total',
      help: 'Failed operations on volumes',
      labels,
    });
  }

  /** Returns the promise of `work` itself. A volume that only waits, as for its attachment, has not failed. */
  measure<T>(
    plugins: readonly string[],
    operation: 'volume_mount' | 'volume_unmount',
    work: () => Promise<T>,
  ): Promise<T> {
    const startedAt = this.clock.monotonic();
    const end = (hasFailed: boolean): void => {
      for (const plugin of plugins) {
        this.durations.since(startedAt, plugin, operation, hasFailed ? 'fail-unknown' : 'success');
        this.errors.of(plugin, operation).add(Number(hasFailed));
      }
    };
    const outcome = work();
    outcome.then(
      () => end(false),
      (error: unknown) => error instanceof VolumePendingError || end(true),
    );
    return outcome;
  }
}
