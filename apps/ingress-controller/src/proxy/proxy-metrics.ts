import type { Clock } from '@orrery/runtime';
import { defaultBuckets, type Histogram, type MetricsRegistry, type Series, type Value } from '@orrery/service';
import type { ServicePortName } from '../routing/route.ts';

/** The series of the Service that was added first make room for a further one's. */
const servicesMax = 1_000;
/** nginx's code for a request whose client left before the response began. */
export const clientClosed = 499;

interface ServiceSeries {
  readonly labels: readonly [namespace: string, service: string];
  readonly duration: Histogram;
  readonly byCode: Map<number, Value>;
}

/** Requests by the Service that their route led to. Hosts and paths are the client's choice, and are no labels. */
export class ProxyMetrics {
  readonly connections: Value;
  private readonly requests: Series<Value>;
  private readonly durations: Series<Histogram>;
  private readonly services = new Map<string, ServiceSeries>();

  constructor(
    registry: MetricsRegistry,
    private readonly clock: Clock,
  ) {
    const labels = ['namespace', 'service'];
    this.requests = registry.counter({
      name: 'orrery_ingress_requests_total',
      help: 'Requests that have ended. The Service is empty where the controller responded without choosing one.',
      labels: [...labels, 'code'],
    });
    this.durations = registry.histogram({
      name: 'orrery_ingress_request_duration_seconds',
      help: 'Time from the headers of a request to the end of its response.',
      labels,
      buckets: defaultBuckets,
    });
    this.connections = registry.gauge({ name: 'orrery_ingress_connections', help: 'Open client connections.' }).of();
  }

  /** Call the result when the request has ended. */
  begin(service: ServicePortName | undefined): (code: number) => void {
    const startedAt = this.clock.monotonic();
    return (code) => {
      const { labels, duration, byCode } = this.seriesOf(service?.namespace ?? '', service?.name ?? '');
      if (!byCode.has(code)) byCode.set(code, this.requests.of(...labels, String(code)));
      byCode.get(code)?.add();
      duration.observe((this.clock.monotonic() - startedAt) / 1000);
    };
  }

  private seriesOf(namespace: string, name: string): ServiceSeries {
    const key = `${namespace}/${name}`;
    const known = this.services.get(key);
    if (known) return known;
    if (this.services.size >= servicesMax) this.forgetOldest();
    const series = {
      labels: [namespace, name] as const,
      duration: this.durations.of(namespace, name),
      byCode: new Map(),
    };
    this.services.set(key, series);
    return series;
  }

  private forgetOldest(): void {
    const [oldest] = this.services;
    if (!oldest) return;
    const [key, { labels, byCode }] = oldest;
    this.services.delete(key);
    this.durations.forget(...labels);
    for (const code of byCode.keys()) this.requests.forget(...labels, String(code));
  }
}
