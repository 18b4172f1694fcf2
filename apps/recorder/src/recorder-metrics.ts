import type { Recording } from '@orrery/history';
import type { Host } from '@orrery/runtime';
import { Durations, type MetricsRegistry } from '@orrery/service';

/** How far the recording reaches, its size, and the queries of it. */
export class RecorderMetrics {
  readonly queries: Durations;

  constructor(registry: MetricsRegistry, { clock }: Host, recording: Recording) {
    registry.computed('gauge', { name: 'orrery_recorder_revision', help: 'Newest recorded revision.' }, () => [
      [[], recording.last?.revision ?? 0],
    ]);
    registry.computed('gauge', { name: 'orrery_recorder_size_bytes', help: 'Size of the recording.' }, () => [
      [[], recording.bytes],
    ]);
    this.queries = new Durations(registry, clock, {
      name: 'orrery_recorder_query_duration_seconds',
      help: 'Time that queries of the history took. A query that is rejected with a reason is no error.',
      labels: ['result'],
    });
  }
}
