import type { Pod } from '@orrery/api/objects';
import { type Histogram, MetricsRegistry, type Series, type Value } from '@orrery/service';

/** Upstream's default buckets, in seconds. */
const buckets = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

export type ProbeTitle = 'Startup' | 'Liveness' | 'Readiness';
const titles: readonly ProbeTitle[] = ['Startup', 'Liveness', 'Readiness'];
const outcomes = ['successful', 'failed'] as const;

/** What `/metrics/probes` answers: how often the probes of containers came out how, and how long the good ones took. */
export class ProbeMetrics {
  private readonly registry = new MetricsRegistry();
  private readonly results: Series<Value> = this.registry.counter({
    name: 'prober_probe_total',
    help: '[BETA] Cumulative number of a liveness, readiness or startup probe for a container by result.',
    labels: ['container', 'namespace', 'pod', 'pod_uid', 'probe_type', 'result'],
  });
  private readonly durations: Series<Histogram> = this.registry.histogram({
    name: 'prober_probe_duration_seconds',
    help: '[ALPHA] Duration in seconds for a probe response.',
    labels: ['container', 'namespace', 'pod', 'probe_type'],
    buckets,
  });

  count(
    probe: ProbeTitle,
    { metadata: { name, namespace = '', uid } }: Pod,
    container: string,
    { outcome, seconds }: { readonly outcome: (typeof outcomes)[number]; readonly seconds: number },
    times = 1,
  ): void {
    this.results.of(container, namespace, name, uid, probe, outcome).add(times);
    if (outcome === 'successful') this.durations.of(container, namespace, name, probe).observe(seconds, times);
  }

  /** A pod that is no longer probed is no longer told of. */
  forget({ metadata: { name, namespace = '', uid }, spec }: Pod): void {
    for (const container of [...spec.containers, ...(spec.initContainers ?? [])]) {
      for (const probe of titles) {
        this.durations.forget(container.name, namespace, name, probe);
        for (const outcome of outcomes) this.results.forget(container.name, namespace, name, uid, probe, outcome);
      }
    }
  }

  text(): string {
    return this.registry.text();
  }
}
