import type { Node } from '@orrery/api/objects';
import { type Clock, formatTime } from '@orrery/runtime';
import type { MetricsRegistry } from '@orrery/service';
import type { HttpAnswer } from './http-port.ts';

/** What the proxy tells about itself, under upstream's paths and names. */
export class ProxyStatus {
  private readonly durations: ReturnType<MetricsRegistry['histogram']>;
  private readonly times: ReturnType<MetricsRegistry['gauge']>;
  private updatedAt = 0;

  constructor(
    private readonly mode: string,
    private readonly clock: Clock,
    private readonly metrics: MetricsRegistry,
  ) {
    this.durations = metrics.histogram({
      name: 'kubeproxy_sync_proxy_rules_duration_seconds',
      help: 'How long it took to write rules.',
      labels: ['ip_family'],
      buckets: Array.from({ length: 15 }, (_, power) => 2 ** power / 1000),
    });
    this.times = metrics.gauge({
      name: 'kubeproxy_sync_proxy_rules_last_timestamp_seconds',
      help: 'When rules were last written.',
      labels: ['ip_family'],
    });
  }

  async measure(family: string, write: () => Promise<void>): Promise<void> {
    const begun = this.clock.monotonic();
    await write();
    this.updatedAt = this.clock.now();
    this.durations.of(family).observe((this.clock.monotonic() - begun) / 1000);
    this.times.of(family).set(this.updatedAt / 1000);
  }

  /** `/healthz` also fails on a node that is about to be removed, so that load balancers drain it; `/livez` does not. */
  healthPage(path: string, healthy: boolean, node: Node | undefined): HttpAnswer | undefined {
    const [lastUpdated, currentTime] = [this.updatedAt, this.clock.now()].map((time) => formatTime(time));
    const body = { lastUpdated, currentTime, healthy };
    if (path === '/livez') return { status: healthy ? 200 : 503, body };
    if (path !== '/healthz') return undefined;
    const nodeEligible =
      !node?.metadata.deletionTimestamp &&
      !node?.spec.taints?.some(({ key }) => key === 'ToBeDeletedByClusterAutoscaler');
    return { status: healthy && nodeEligible ? 200 : 503, body: { ...body, nodeEligible } };
  }

  metricsPage(path: string): HttpAnswer | undefined {
    if (path === '/proxyMode') return { status: 200, body: this.mode };
    if (path === '/healthz') return { status: 200, body: 'ok' };
    return path === '/metrics' ? { status: 200, body: this.metrics.text() } : undefined;
  }
}
