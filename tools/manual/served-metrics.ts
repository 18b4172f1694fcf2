import { metricsPathsOf } from '@orrery/monitoring';
import { MetricsRegistry } from '@orrery/service';
import { startCluster, type TestClusterOptions } from '@orrery/testing';
import { familiesIn, familiesOf, type MetricFamily } from './metric-families.ts';
import { everyService, optionalParts, otherTargets } from './optional-metrics.ts';

export interface ServedMetric extends MetricFamily {
  readonly service: string;
  readonly path: string;
  /** Absent if the service always has it. */
  readonly when?: string | undefined;
}

/** Each family once for each service and path that has it, or once for `everyService`. */
export async function servedMetrics(): Promise<ServedMetric[]> {
  const scraped = await scrapeTestCluster({
    addOns: true,
    volumeProvisioner: true,
    recorder: true,
    logCollector: true,
  });
  const services = new Set(scraped.map(({ service }) => service));
  const byName = Map.groupBy(scraped, ({ name }) => name);
  const isCommon = (name: string) => new Set(byName.get(name)?.map(({ service }) => service)).size === services.size;
  const common = [...byName].flatMap(([name, [first]]) =>
    first && isCommon(name) ? { ...first, service: everyService } : [],
  );
  const audited = (await auditMetrics()).filter(({ name }) => !byName.has(name));
  const metrics = [...scraped, ...audited, ...registerOptionalParts(), ...(await scrapeOtherTargets())];
  return [...common, ...metrics.filter(({ name }) => !isCommon(name))];
}

async function auditMetrics(): Promise<ServedMetric[]> {
  const auditPolicy = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules: [{ level: 'None' }] };
  const scraped = await scrapeTestCluster({ services: ['storage', 'apiserver'], config: { auditPolicy } });
  return scraped.map((metric) => ({ ...metric, when: 'with `--audit-policy`' }));
}

async function scrapeTestCluster(options: TestClusterOptions): Promise<ServedMetric[]> {
  const cluster = await startCluster(options);
  try {
    const metrics: ServedMetric[] = [];
    // biome-ignore lint/complexity/useLiteralKeys: `cluster.metrics` reads only /metrics, and the kubelet has more paths.
    const launcher = cluster['launcher'];
    for (const { service, unit } of launcher.plans) {
      for (const path of metricsPathsOf(service)) {
        const families = await familiesOf(() =>
          cluster.settle(Promise.resolve(launcher.service(unit)?.metricsPage(path))),
        );
        metrics.push(...families.map((family) => ({ ...family, service, path })));
      }
    }
    return metrics;
  } finally {
    await cluster.close();
  }
}

function registerOptionalParts(): ServedMetric[] {
  return optionalParts.flatMap(({ services, path = '/metrics', when, register }) => {
    const registry = new MetricsRegistry();
    register(registry);
    return services.flatMap((service) => familiesIn(registry).map((family) => ({ ...family, service, path, when })));
  });
}

async function scrapeOtherTargets(): Promise<ServedMetric[]> {
  const metrics: ServedMetric[] = [];
  for (const [service, scrape] of Object.entries(otherTargets))
    metrics.push(...(await familiesOf(scrape)).map((family) => ({ ...family, service, path: '/metrics' })));
  return metrics;
}
