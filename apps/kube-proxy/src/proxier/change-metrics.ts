import type { EndpointSlice } from '@orrery/api/objects';
import { type Clock, type Milliseconds, parseTime } from '@orrery/runtime';
import type { Histogram, MetricsRegistry, Series, Value } from '@orrery/service';

const triggerTimeAnnotation = 'endpoints.kubernetes.io/last-change-trigger-time';
/** For each IP family, while its rules cannot be written; later changes are not timed. */
const pendingMax = 10_000;
const buckets = [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2, 3, 5, 10, 15, 30, 60, 120, 180, 300];

/** Changes of Services and endpoints, and how long they take to reach the rules; under upstream's names. */
export class ChangeMetrics {
  private readonly services: Value;
  private readonly endpoints: Value;
  private readonly programming: Series<Histogram>;
  /** Times of the changes that are not in the rules yet, by IP family. */
  private readonly pending = new Map<string, Milliseconds[]>();
  private queuedAt: Milliseconds;

  constructor(
    registry: MetricsRegistry,
    private readonly clock: Clock,
    families: readonly string[],
  ) {
    for (const family of families) this.pending.set(family, []);
    this.queuedAt = clock.now();
    const changes = (what: string, help: string) =>
      registry.counter({ name: `kubeproxy_sync_proxy_rules_${what}_changes_total`, help }).of();
    this.services = changes('service', 'Changes of Services.');
    this.endpoints = changes('endpoint', 'Changes of EndpointSlices.');
    const labels = ['ip_family'];
    this.programming = registry.histogram({
      name: 'kubeproxy_network_programming_duration_seconds',
      help: 'Time from a change of an EndpointSlice, or from its trigger where it names one, until it was in the rules.',
      labels,
      buckets,
    });
    registry.computed(
      'gauge',
      { name: 'kubeproxy_sync_proxy_rules_last_queued_timestamp_seconds', help: 'When the last change came.', labels },
      () => families.map((family) => [[family], this.queuedAt / 1000]),
    );
  }

  serviceChanged(): void {
    this.services.add();
    this.queuedAt = this.clock.now();
  }

  /** Only updates are timed, as an added slice may be one of the first list. */
  sliceChanged(previous: EndpointSlice | undefined, current: EndpointSlice | undefined): void {
    this.endpoints.add();
    this.queuedAt = this.clock.now();
    const pending = previous && current && this.pending.get(current.addressType);
    if (!pending || pending.length >= pendingMax) return;
    const [before, trigger = ''] = [previous, current].map(
      ({ metadata }) => metadata.annotations?.[triggerTimeAnnotation],
    );
    pending.push((trigger === before ? undefined : parseTime(trigger)) ?? this.queuedAt);
  }

  /** Call when the changes are taken; call the result for each family whose rules were written. */
  taken(): (family: string) => void {
    const counts = new Map([...this.pending].map(([family, times]) => [family, times.length]));
    return (family) => {
      for (const time of this.pending.get(family)?.splice(0, counts.get(family)) ?? [])
        this.programming.of(family).observe(Math.max(0, this.clock.now() - time) / 1000);
    };
  }
}
