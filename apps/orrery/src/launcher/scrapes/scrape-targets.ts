import type { ClusterLauncher, ServicePlan, Unit } from '@orrery/cluster';
import { jobOf, metricsPathsOf, serviceLabel } from '@orrery/monitoring';
import { statusv1 } from '@orrery/proto';
import type { Host } from '@orrery/runtime';
import { MetricsRegistry, registerProcessMetrics } from '@orrery/service';
import { eventSurvey } from '../verbs/event-verbs.ts';
import { registerEventMetrics } from './event-metrics.ts';
import { scrapeNats } from './scrape-nats.driver.ts';

const responseTimeoutMs = 8_000;

/** Something that has metrics, whether it runs or not. */
export interface ScrapeTarget {
  readonly service: string;
  /** As `orrery status` shows it. */
  readonly instance: string;
  /** Of a service that runs on each node. */
  readonly node?: string | undefined;
  /** Rejects if the instance does not respond. */
  read(path: string, signal: AbortSignal): Promise<string>;
}

/** The launcher itself, its NATS servers, and its services. */
export function targetsOf(launcher: ClusterLauncher, host: Host): ScrapeTarget[] {
  return [
    { service: 'launcher', instance: 'launcher', read: () => launcherMetrics(launcher, host) },
    ...launcher.allUnits.filter(({ service }) => service === 'nats').map(natsTarget),
    ...launcher.allPlans.map((plan) => serviceTarget(launcher, plan)),
  ];
}

/** The response of Prometheus' HTTP service discovery. */
export function targetGroups(targets: readonly ScrapeTarget[], address: string): object[] {
  return targets.flatMap(({ service, instance, node }) =>
    metricsPathsOf(service).map((path) => ({
      targets: [address],
      labels: {
        __metrics_path__: `/instances/${instance}${path}`,
        job: jobOf(service),
        [serviceLabel]: service,
        instance,
        node,
        metrics_path: service === 'kubelet' ? path : undefined,
      },
    })),
  );
}

function serviceTarget(launcher: ClusterLauncher, { service, instance, unit, role }: ServicePlan): ScrapeTarget {
  const read = async (metricsPath: string, signal: AbortSignal): Promise<string> => {
    const request = statusv1.StatusRequest.encode({ metricsPath }).finish();
    const subject = launcher.subjects.status(service, instance);
    const response = await launcher.bus.request(subject, request, { timeoutMs: responseTimeoutMs, signal });
    const { metrics } = statusv1.StatusResponse.decode(response);
    if (metrics === undefined) throw new Error(`${unit} does not serve ${metricsPath} yet`);
    return metrics;
  };
  return { service, instance: unit, node: typeof role === 'string' ? undefined : role.node, read };
}

function natsTarget(unit: Unit): ScrapeTarget {
  const { service, instance } = unit;
  const read = async (_: string, signal: AbortSignal): Promise<string> => {
    if (unit.monitoringUrl === undefined) throw new Error(`${instance} is not running`);
    return scrapeNats(unit.monitoringUrl, signal);
  };
  return { service, instance, read };
}

async function launcherMetrics(launcher: ClusterLauncher, host: Host): Promise<string> {
  const [units, events] = await Promise.all([
    launcher.status(),
    launcher.streams.length > 0 ? eventSurvey(launcher, host) : undefined,
  ]);
  const registry = new MetricsRegistry();
  registerProcessMetrics(registry);
  if (events) registerEventMetrics(registry, events);
  const labels = ['unit'];
  registry.computed(
    'gauge',
    { name: 'orrery_launcher_unit_healthy', help: '1 if orrery status shows the unit as healthy.', labels },
    () => units.map(({ instance, healthy }) => [[instance], Number(healthy)]),
  );
  registry.computed(
    'counter',
    { name: 'orrery_launcher_restarts_total', help: 'Starts of the unit after its first one.', labels },
    () => units.map(({ instance, restarts = 0 }) => [[instance], restarts]),
  );
  return registry.text();
}
