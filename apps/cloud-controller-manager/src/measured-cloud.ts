import type { Clock } from '@orrery/runtime';
import { Durations, type MetricsRegistry } from '@orrery/service';
import type { Cloud } from './cloud.ts';

export function cloudDurations(registry: MetricsRegistry, clock: Clock): Durations {
  return new Durations(registry, clock, {
    name: 'orrery_cloud_request_duration_seconds',
    help: 'Time that calls of the cloud provider took.',
    labels: ['operation', 'result'],
  });
}

/** The same cloud, with each call timed. */
export function measuredCloud(cloud: Cloud, durations: Durations): Cloud {
  const keepRoutes = cloud.keepRoutes?.bind(cloud);
  return {
    instance: (node) => durations.timeResult(async () => cloud.instance(node), 'instance'),
    ensureLoadBalancer: (balancer) =>
      durations.timeResult(async () => cloud.ensureLoadBalancer(balancer), 'ensure_load_balancer'),
    deleteLoadBalancer: (service) =>
      durations.timeResult(async () => cloud.deleteLoadBalancer(service), 'delete_load_balancer'),
    ...(keepRoutes && { keepRoutes: (routes) => durations.timeResult(async () => keepRoutes(routes), 'keep_routes') }),
  };
}
