import type * as cri from '@orrery/proto/cri';
import type { InterfaceCounters } from '@orrery/runtime';
import type { DiskCounters } from '../cgroup-counters/cgroup-counters.ts';
import type { ContainerRecord, SandboxRecord } from './records.ts';
import type { ContainerUsage } from './runtime-driver.ts';

/** What the driver has measured of a pod. */
export interface PodUsage {
  readonly containers: readonly { readonly container: ContainerRecord; readonly usage: ContainerUsage }[];
  /** The primary one first. */
  readonly interfaces: readonly InterfaceCounters[];
}

/** A metric under cAdvisor's name, and how its value is read. Names that end in `_total` are counters. */
type Measure<T> = readonly [name: string, help: string, read: (source: T) => bigint | undefined];

const ofContainers: readonly Measure<ContainerUsage>[] = [
  ['container_cpu_usage_seconds_total', 'Processor time used.', (usage) => usage.cpuNanoseconds / 1_000_000_000n],
  ['container_cpu_cfs_periods_total', 'Elapsed CFS enforcement periods.', ({ counters }) => counters?.cfs?.periods],
  [
    'container_cpu_cfs_throttled_periods_total',
    'CFS periods in which the container was throttled.',
    ({ counters }) => counters?.cfs?.throttledPeriods,
  ],
  ['container_memory_usage_bytes', 'Memory used, with caches.', (usage) => usage.memoryUsageBytes],
  [
    'container_memory_working_set_bytes',
    'Memory that cannot be given back at once.',
    (usage) => usage.memoryWorkingSetBytes,
  ],
  ['container_memory_rss', 'Anonymous memory in bytes.', (usage) => usage.memoryRssBytes],
  ['container_memory_cache', 'Page cache in bytes.', ({ counters }) => counters?.cacheBytes],
  ['container_memory_swap', 'Swap used in bytes.', ({ counters }) => counters?.swapBytes],
  ['container_fs_usage_bytes', 'Size of the writable layer.', (usage) => BigInt(usage.writableLayer.bytes)],
];

const ofDisks: readonly Measure<DiskCounters>[] = [
  ['container_fs_reads_total', 'Completed reads.', (disk) => disk.reads],
  ['container_fs_writes_total', 'Completed writes.', (disk) => disk.writes],
  ['container_fs_reads_bytes_total', 'Bytes read.', (disk) => disk.readBytes],
  ['container_fs_writes_bytes_total', 'Bytes written.', (disk) => disk.writtenBytes],
];

const ofPods: readonly Measure<PodUsage>[] = [
  ['container_network_receive_bytes_total', 'Bytes received.', ({ interfaces }) => interfaces[0]?.receivedBytes],
  ['container_network_transmit_bytes_total', 'Bytes sent.', ({ interfaces }) => interfaces[0]?.sentBytes],
  [
    'container_processes',
    'Processes and threads.',
    ({ containers }) => containers.reduce((sum, { usage }) => sum + BigInt(usage.processes), 0n),
  ],
];

const ofInterfaces: readonly Measure<InterfaceCounters>[] = [
  ['container_network_receive_packets_total', 'Packets received.', ({ packets }) => packets?.received],
  ['container_network_transmit_packets_total', 'Packets sent.', ({ packets }) => packets?.sent],
  [
    'container_network_receive_packets_dropped_total',
    'Packets dropped while receiving.',
    ({ packets }) => packets?.receiveDrops,
  ],
  [
    'container_network_transmit_packets_dropped_total',
    'Packets dropped while sending.',
    ({ packets }) => packets?.sendDrops,
  ],
];

export function metricDescriptors(): cri.MetricDescriptor[] {
  const described = (measures: readonly Measure<never>[], ...more: string[]) =>
    measures.map(([name, help]) => ({ name, help, labelKeys: ['namespace', 'pod', 'container', 'name', ...more] }));
  return [
    ...described([...ofContainers, ...ofPods]),
    ...described(ofDisks, 'device'),
    ...described(ofInterfaces, 'interface'),
  ];
}

export function podMetrics({ id: podSandboxId, config }: SandboxRecord, pod: PodUsage): cri.PodSandboxMetrics {
  const { namespace = '', name = '' } = config.metadata ?? {};
  const podLabels = [namespace, name, '', podSandboxId];
  return {
    podSandboxId,
    metrics: [
      ...measured(ofPods, pod, podLabels),
      ...pod.interfaces.flatMap((one) => measured(ofInterfaces, one, [...podLabels, one.name])),
    ],
    containerMetrics: pod.containers.map(({ container: { id, config }, usage }) => {
      const labels = [namespace, name, config.metadata?.name ?? '', id];
      const disks = (usage.counters?.disks ?? []).flatMap((disk) => measured(ofDisks, disk, [...labels, disk.device]));
      return { containerId: id, metrics: [...measured(ofContainers, usage, labels), ...disks] };
    }),
  };
}

/** The timestamp 0 says that a value is fresh. */
function measured<T>(measures: readonly Measure<T>[], source: T, labelValues: string[]): cri.Metric[] {
  return measures.flatMap(([name, , read]) => {
    const value = read(source);
    const metricType = name.endsWith('_total') ? 0 : 1;
    return value === undefined ? [] : { name, labelValues, value: { value }, timestamp: 0n, metricType };
  });
}
