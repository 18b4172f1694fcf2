import type { statusv1 } from '@orrery/proto';
import type { MetricsRegistry } from './metrics-registry.ts';

/** What `orrery status` shows of an instance. */
export function registerStatusMetrics(
  registry: MetricsRegistry,
  read: () => Pick<statusv1.StatusResponse, 'version' | 'build' | 'healthy' | 'checks'>,
): void {
  registry.computed(
    'gauge',
    {
      name: 'orrery_build_info',
      help: "Always 1; the labels are the release of Orrery and, in a deployment, the build of the instance's image.",
      labels: ['version', 'build'],
    },
    () => [[[read().version, read().build ?? ''], 1]],
  );
  registry.computed(
    'gauge',
    { name: 'orrery_service_healthy', help: '1 if the instance has started and passes all its health checks.' },
    () => [[[], Number(read().healthy)]],
  );
  registry.computed(
    'gauge',
    { name: 'orrery_service_check_healthy', help: '1 if the health check passes.', labels: ['check'] },
    () =>
      [...Map.groupBy(read().checks, ({ name }) => name)].map(([name, checks]) => [
        [name],
        Number(checks.every(({ healthy }) => healthy)),
      ]),
  );
}
