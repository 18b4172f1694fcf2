import type * as cri from '@orrery/proto/cri';

/** A metric under cAdvisor's name, and where CRI's statistics have its value. Names that end in `_total` are counters. */
type Measure<T> = readonly [name: string, help: string, read: (stats: T) => cri.UInt64Value | undefined];

const ofContainers: readonly Measure<cri.ContainerStats>[] = [
  [
    'container_cpu_usage_seconds_total',
    'Processor time used.',
    ({ cpu }) => ({ value: (cpu?.usageCoreNanoSeconds?.value ?? 0n) / 1_000_000_000n }),
  ],
  ['container_memory_usage_bytes', 'Memory used, with caches.', ({ memory }) => memory?.usageBytes],
  [
    'container_memory_working_set_bytes',
    'Memory that cannot be given back at once.',
    ({ memory }) => memory?.workingSetBytes,
  ],
  ['container_memory_rss', 'Anonymous memory in bytes.', ({ memory }) => memory?.rssBytes],
  ['container_fs_usage_bytes', 'Size of the writable layer.', ({ writableLayer }) => writableLayer?.usedBytes],
];

const ofPods: readonly Measure<cri.LinuxPodSandboxStats>[] = [
  ['container_network_receive_bytes_total', 'Bytes received.', ({ network }) => network?.defaultInterface?.rxBytes],
  ['container_network_transmit_bytes_total', 'Bytes sent.', ({ network }) => network?.defaultInterface?.txBytes],
  ['container_processes', 'Processes and threads.', (stats) => stats.process?.processCount],
];

export function metricDescriptors(): cri.MetricDescriptor[] {
  return [...ofContainers, ...ofPods].map(([name, help]) => ({
    name,
    help,
    labelKeys: ['namespace', 'pod', 'container', 'name'],
  }));
}

export function podMetrics({ attributes, linux }: cri.PodSandboxStats): cri.PodSandboxMetrics {
  const { namespace = '', name: pod = '' } = attributes?.metadata ?? {};
  const podSandboxId = attributes?.id ?? '';
  return {
    podSandboxId,
    metrics: linux ? measured(ofPods, linux, [namespace, pod, '', podSandboxId]) : [],
    containerMetrics: (linux?.containers ?? []).map((stats) => {
      const { id = '', metadata } = stats.attributes ?? {};
      return { containerId: id, metrics: measured(ofContainers, stats, [namespace, pod, metadata?.name ?? '', id]) };
    }),
  };
}

/** The timestamp 0 says that a value is fresh. */
function measured<T>(measures: readonly Measure<T>[], stats: T, labelValues: string[]): cri.Metric[] {
  return measures
    .map(([name, , read]) => ({
      name,
      labelValues,
      value: read(stats),
      timestamp: 0n,
      metricType: name.endsWith('_total') ? 0 : 1,
    }))
    .filter(({ value }) => value !== undefined);
}
