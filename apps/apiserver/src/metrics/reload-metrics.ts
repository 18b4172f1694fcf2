import { createHash } from 'node:crypto';
import type { Clock } from '@orrery/runtime';
import type { MetricsRegistry } from '@orrery/service';

/** How reading a configuration anew went, under upstream's names. Without upstream's label for the server: each has metrics of its own. */
export class ReloadMetrics {
  private readonly totals;
  private readonly times;
  private readonly info;
  private hash = '';

  constructor(
    registry: MetricsRegistry,
    subject: 'encryption' | 'authorization',
    private readonly clock: Clock,
  ) {
    const prefix = `apiserver_${subject}_config_controller`;
    const labels = ['status'];
    this.totals = registry.counter({
      name: `${prefix}_automatic_reloads_total`,
      help: `Total number of reload successes and failures of ${subject} configuration.`,
      labels,
    });
    this.times = registry.gauge({
      name: `${prefix}_automatic_reload_last_timestamp_seconds`,
      help: `Timestamp of the last successful or failed automatic reload of ${subject} configuration.`,
      labels,
    });
    this.info = registry.gauge({
      name: `${prefix}_last_config_info`,
      help: `Information about the last applied ${subject} configuration with hash as label.`,
      labels: ['hash'],
    });
  }

  /** `hash`: of the file that counts now. */
  loaded(hash: string): void {
    this.info.forget(this.hash);
    this.info.of(hash).set(1);
    this.hash = hash;
  }

  succeeded(hash: string): void {
    this.count('success');
    this.loaded(hash);
  }

  failed(): void {
    this.count('failure');
  }

  private count(status: string): void {
    this.totals.of(status).add();
    this.times.of(status).set(this.clock.now() / 1_000);
  }
}

/** Identifies the content of a configuration file. */
export function hashOf(source: Uint8Array): string {
  return `sha256:${createHash('sha256').update(source).digest('hex')}`;
}
