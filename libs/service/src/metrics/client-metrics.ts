import type { ApiObserver } from '@orrery/client';
import type { Clock } from '@orrery/runtime';
import type { MetricsRegistry } from './metrics-registry.ts';

/** Seconds: upstream's. */
const buckets = [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60];

/** Counts what a service asks of the API, under the names of upstream's clients. Streams count when they begin. `other` is told too. */
export function clientMetrics(registry: MetricsRegistry, clock: Clock, other?: ApiObserver): ApiObserver {
  const totals = registry.counter({
    name: 'rest_client_requests_total',
    help: 'Number of HTTP requests, partitioned by status code, method, and host.',
    labels: ['code', 'method', 'host'],
  });
  const durations = registry.histogram({
    name: 'rest_client_request_duration_seconds',
    help: 'Request latency in seconds. Broken down by verb, and host.',
    labels: ['verb', 'host'],
    buckets,
  });
  return (method, host) => {
    const startedAt = clock.monotonic();
    const ended = other?.(method, host);
    return (status) => {
      ended?.(status);
      totals.of(status === undefined ? '<error>' : String(status), method, host).add();
      durations.of(method, host).observe((clock.monotonic() - startedAt) / 1_000);
    };
  };
}
