import type { InterfaceCounters } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import type { MachineFacts } from '../node/machine.ts';
import { containerResources } from '../resources/linux-resources.ts';
import type { ContainerUsage, NodeUsage, PodUsage, ResourceUsage } from './node-usage.ts';
import type { RuntimeMetric } from './runtime-metrics.ts';

const baseLabels = ['container', 'id', 'image', 'name', 'namespace', 'pod'];
const machineLabels = ['boot_id', 'machine_id', 'system_uuid'];

/** A cgroup as cAdvisor tells of it: the node's root, a pod's, or a container's. */
interface Cgroup {
  readonly labels: readonly string[];
  readonly usage: ResourceUsage;
}

/** What `/metrics/cadvisor` answers: the metrics of cAdvisor that a CRI runtime has numbers for, with cAdvisor's names and labels. */
export function cadvisorMetrics(
  node: NodeUsage,
  more: readonly RuntimeMetric[],
  facts: MachineFacts,
  memoryCapacity: number,
): string {
  const registry = new MetricsRegistry();
  addMachine(registry, facts, memoryCapacity);
  const containers = node.pods.flatMap((pod) =>
    pod.containers.map((usage) => ({
      usage,
      labels: containerLabels(pod, usage),
      limits: limitsOf(pod, usage, memoryCapacity),
    })),
  );
  const pods = node.pods.map((usage) => ({ usage, labels: podLabels(usage) }));
  addUsage(registry, [{ usage: node, labels: ['', '/', '', '', '', ''] }, ...pods, ...containers]);
  addNetwork(registry, pods);
  addRuntimeMetrics(
    registry,
    more,
    new Map<string, Cgroup>([
      ...pods.map((pod) => [pod.usage.sandboxId, pod] as const),
      ...containers.map((container) => [container.usage.id, container] as const),
    ]),
  );
  const gauge = (name: string, help: string, read: (found: (typeof containers)[number]) => number | undefined) =>
    registry.computed('gauge', { name, help, labels: baseLabels }, () =>
      containers.flatMap((found) => {
        const value = read(found);
        return value === undefined ? [] : [[found.labels, value] as const];
      }),
    );
  gauge('container_start_time_seconds', 'Start time of the container since unix epoch in seconds.', ({ usage }) =>
    usage.startedAt > 0 ? Math.floor(usage.startedAt / 1000) : undefined,
  );
  gauge(
    'container_fs_usage_bytes',
    'Number of bytes that are consumed by the container on this filesystem.',
    (found) => found.usage.writableLayerBytes,
  );
  gauge('container_spec_cpu_shares', 'CPU share of the container.', ({ limits }) => limits?.shares);
  gauge('container_spec_cpu_period', 'CPU period of the container.', ({ limits }) => limits?.period);
  gauge('container_spec_cpu_quota', 'CPU quota of the container.', ({ limits }) => limits?.quota);
  gauge('container_spec_memory_limit_bytes', 'Memory limit for the container.', ({ limits }) => limits?.memory);
  return registry.text();
}

function addMachine(registry: MetricsRegistry, facts: MachineFacts, memoryCapacity: number): void {
  const { bootId, machineId, systemUuid, cpus, kernelVersion, osImage } = facts;
  const values = [bootId, machineId, systemUuid];
  const gauge = (name: string, help: string) => registry.gauge({ name, help, labels: machineLabels }).of(...values);
  registry
    .gauge({
      name: 'cadvisor_version_info',
      help: "A metric with a constant '1' value labeled by kernel version, OS version, docker version, cadvisor version & cadvisor revision.",
      labels: ['cadvisorRevision', 'cadvisorVersion', 'dockerVersion', 'kernelVersion', 'osVersion'],
    })
    .of('', '', '', kernelVersion, osImage)
    .set(1);
  gauge('machine_cpu_cores', 'Number of logical CPU cores.').set(cpus);
  gauge('machine_memory_bytes', 'Amount of memory installed on the machine.').set(memoryCapacity);
}

function addUsage(registry: MetricsRegistry, cgroups: readonly Cgroup[]): void {
  const add = (type: 'counter' | 'gauge', name: string, help: string, value: (usage: ResourceUsage) => number) =>
    registry.computed(type, { name, help, labels: baseLabels }, () =>
      cgroups.map(({ labels, usage }) => [labels, value(usage), usage.at]),
    );
  registry.computed(
    'counter',
    {
      name: 'container_cpu_usage_seconds_total',
      help: 'Cumulative cpu time consumed in seconds.',
      labels: [...baseLabels, 'cpu'],
    },
    () => cgroups.map(({ labels, usage }) => [[...labels, 'total'], usage.cpuNanoseconds / 1e9, usage.at]),
  );
  add('gauge', 'container_last_seen', 'Last time a container was seen by the exporter', ({ at }) =>
    Math.floor(at / 1000),
  );
  add('gauge', 'container_memory_rss', 'Size of RSS in bytes.', ({ memoryRssBytes }) => memoryRssBytes);
  add(
    'gauge',
    'container_memory_usage_bytes',
    'Current memory usage in bytes, including all memory regardless of when it was accessed',
    ({ memoryUsageBytes }) => memoryUsageBytes,
  );
  add(
    'gauge',
    'container_memory_working_set_bytes',
    'Current working set in bytes.',
    (usage) => usage.memoryWorkingSetBytes,
  );
  registry.computed(
    'counter',
    {
      name: 'container_memory_failures_total',
      help: 'Cumulative count of memory allocation failures.',
      labels: [...baseLabels, 'failure_type', 'scope'],
    },
    () =>
      cgroups.flatMap(({ labels, usage }) => [
        [[...labels, 'pgfault', 'hierarchy'], usage.pageFaults, usage.at] as const,
        [[...labels, 'pgmajfault', 'hierarchy'], usage.majorPageFaults, usage.at] as const,
      ]),
  );
}

function addNetwork(
  registry: MetricsRegistry,
  pods: readonly { readonly usage: PodUsage; readonly labels: readonly string[] }[],
): void {
  const add = (name: string, help: string, value: (counters: InterfaceCounters) => bigint) =>
    registry.computed('counter', { name, help, labels: [...baseLabels, 'interface'] }, () =>
      pods.flatMap(({ usage, labels }) =>
        usage.interfaces.map((found) => [[...labels, found.name], Number(value(found)), usage.at] as const),
      ),
    );
  const errors = 'Cumulative count of errors encountered while';
  add('container_network_receive_bytes_total', 'Cumulative count of bytes received', (found) => found.receivedBytes);
  add('container_network_receive_errors_total', `${errors} receiving`, (found) => found.receiveErrors);
  add('container_network_transmit_bytes_total', 'Cumulative count of bytes transmitted', (found) => found.sentBytes);
  add('container_network_transmit_errors_total', `${errors} transmitting`, (found) => found.sendErrors);
  registry.computed(
    'gauge',
    { name: 'container_processes', help: 'Number of processes running inside the container.', labels: baseLabels },
    () => pods.map(({ usage, labels }) => [labels, usage.processes, usage.at]),
  );
}

/** `cgroups` by the id of their sandbox or container. */
function addRuntimeMetrics(
  registry: MetricsRegistry,
  metrics: readonly RuntimeMetric[],
  cgroups: ReadonlyMap<string, Cgroup>,
): void {
  for (const { name, help, labels, samples } of metrics) {
    const type = name.endsWith('_total') ? 'counter' : 'gauge';
    registry.computed(type, { name, help, labels: [...baseLabels, ...labels] }, () =>
      samples.flatMap((sample) => {
        const cgroup = cgroups.get(sample.id);
        return cgroup ? [[[...cgroup.labels, ...sample.labels], sample.value, cgroup.usage.at] as const] : [];
      }),
    );
  }
}

function podLabels({ pod, sandboxId, cgroup }: PodUsage): string[] {
  const { name, namespace = '' } = pod.metadata;
  return ['', cgroup, '', sandboxId, namespace, name];
}

function containerLabels({ pod, cgroup }: PodUsage, { id, name, image }: ContainerUsage): string[] {
  const { name: podName, namespace = '' } = pod.metadata;
  return [name, `${cgroup}/${id}`, image, id, namespace, podName];
}

/** The limits that the runtime was given. Those that there are not are `undefined`; no memory limit reads 0, as in cAdvisor. */
function limitsOf(
  { pod }: PodUsage,
  usage: ContainerUsage,
  memoryCapacity: number,
): { shares: number; period: number | undefined; quota: number | undefined; memory: number } | undefined {
  const { containers, initContainers = [] } = pod.spec;
  const container = [...containers, ...initContainers].find(({ name }) => name === usage.name);
  if (container === undefined) return undefined;
  const { cpuShares, cpuPeriod, cpuQuota, memoryLimitInBytes } = containerResources(pod, container, memoryCapacity);
  return {
    shares: Number(cpuShares),
    period: Number(cpuPeriod) || undefined,
    quota: Number(cpuQuota) || undefined,
    memory: Number(memoryLimitInBytes),
  };
}
