import { type Cri, CriError } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';

/** A cAdvisor metric that the runtime reports through `ListPodSandboxMetrics`. */
export interface RuntimeMetric {
  readonly name: string;
  readonly help: string;
  /** Beside those that name the pod or container. */
  readonly labels: readonly string[];
  /** `id` is that of a sandbox or a container. */
  readonly samples: readonly { readonly id: string; readonly labels: readonly string[]; readonly value: number }[];
}

/** The metrics that CRI's stats have no field for, with their own labels. */
const wanted: ReadonlyMap<string, readonly string[]> = new Map([
  ['container_cpu_cfs_periods_total', []],
  ['container_cpu_cfs_throttled_periods_total', []],
  ['container_memory_cache', []],
  ['container_memory_swap', []],
  ['container_fs_reads_total', ['device']],
  ['container_fs_writes_total', ['device']],
  ['container_fs_reads_bytes_total', ['device']],
  ['container_fs_writes_bytes_total', ['device']],
  ['container_network_receive_packets_total', ['interface']],
  ['container_network_transmit_packets_total', ['interface']],
  ['container_network_receive_packets_dropped_total', ['interface']],
  ['container_network_transmit_packets_dropped_total', ['interface']],
]);

/** Empty for a runtime without these methods. */
export async function runtimeMetrics(runtime: Cri): Promise<RuntimeMetric[]> {
  const [described, listed] = await Promise.all([
    runtime.listMetricDescriptors?.({}),
    runtime.listPodSandboxMetrics?.({}),
  ]).catch((error: unknown) => {
    if (!(error instanceof CriError) || error.code !== 'unimplemented') throw error;
    return [];
  });
  const byName = Map.groupBy((listed?.podMetrics ?? []).flatMap(samplesOf), ({ metric }) => metric.name);
  return (described?.descriptors ?? []).flatMap(({ name, help, labelKeys }) => {
    const labels = wanted.get(name);
    if (labels === undefined) return [];
    const samples = (byName.get(name) ?? []).map(({ id, metric }) => ({
      id,
      labels: labels.map((key) => metric.labelValues[labelKeys.indexOf(key)] ?? ''),
      value: Number(metric.value?.value ?? 0n),
    }));
    return { name, help, labels, samples };
  });
}

function samplesOf({ podSandboxId, metrics, containerMetrics }: cri.PodSandboxMetrics) {
  return [{ containerId: podSandboxId, metrics }, ...containerMetrics].flatMap(({ containerId: id, metrics }) =>
    metrics.map((metric) => ({ id, metric })),
  );
}
