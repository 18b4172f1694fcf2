import { MetricsRegistry } from '@orrery/service';
import type { NodeUsage, PodUsage, ResourceUsage } from './node-usage.ts';

/** A usage, and the values of the labels under which it is told. */
interface Labelled<U extends ResourceUsage> {
  readonly usage: U;
  readonly labels: readonly string[];
}

/** What `/metrics/resource` answers, with upstream's names: metrics-server reads it. `undefined`: the runtime did not say. */
export function resourceMetrics(node: NodeUsage | undefined): string {
  const registry = new MetricsRegistry();
  if (node !== undefined) {
    const pods = node.pods.map((usage) => ({ usage, labels: podLabels(usage) }));
    const containers = pods.flatMap(({ usage: pod, labels }) =>
      pod.containers.map((usage) => ({ usage, labels: [usage.name, ...labels] })),
    );
    addUsage(registry, 'container', ['container', 'pod', 'namespace'], containers);
    registry.computed(
      'gauge',
      {
        name: 'container_start_time_seconds',
        help: '[STABLE] Start time of the container since unix epoch in seconds',
        labels: ['container', 'pod', 'namespace'],
      },
      () =>
        containers
          .filter(({ usage }) => usage.startedAt > 0)
          .map(({ usage, labels }) => [labels, usage.startedAt / 1000]),
    );
    addUsage(registry, 'node', [], [{ usage: node, labels: [] }]);
    addUsage(registry, 'pod', ['pod', 'namespace'], pods);
  }
  const help = '[STABLE] 1 if there was an error while getting container metrics, 0 otherwise';
  registry.computed('gauge', { name: 'resource_scrape_error', help }, () => [[[], node === undefined ? 1 : 0]]);
  return registry.text();
}

function addUsage(
  registry: MetricsRegistry,
  what: 'container' | 'node' | 'pod',
  labels: readonly string[],
  usages: readonly Labelled<ResourceUsage>[],
): void {
  const add = (type: 'counter' | 'gauge', name: string, help: string, value: (usage: ResourceUsage) => number) =>
    registry.computed(type, { name: `${what}_${name}`, help: `[STABLE] ${help}`, labels }, () =>
      usages.map(({ usage, labels: values }) => [values, value(usage), usage.at]),
    );
  const cpuHelp = `Cumulative cpu time consumed by the ${what} in core-seconds`;
  add('counter', 'cpu_usage_seconds_total', cpuHelp, (usage) => usage.cpuNanoseconds / 1e9);
  const memoryHelp = `Current working set of the ${what} in bytes`;
  add('gauge', 'memory_working_set_bytes', memoryHelp, (usage) => usage.memoryWorkingSetBytes);
}

function podLabels({ pod }: PodUsage): string[] {
  return [pod.metadata.name, pod.metadata.namespace ?? ''];
}
