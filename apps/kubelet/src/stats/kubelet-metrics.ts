import type { MetricsRegistry } from '@orrery/service';
import type { RuntimePod } from '../pod-lifecycle/runtime-pod.ts';
import type { VolumeCount, VolumeStats } from '../volumes/volumes-of-pod.ts';

/** What the kubelet knows without a call of the runtime. */
export interface NodeContents {
  readonly nodeName: string;
  /** Of each pod, as of its last sync. */
  pods(): readonly RuntimePod[];
  volumeStats(): readonly VolumeStats[];
  volumes(): readonly VolumeCount[];
}

const volumeFields = {
  capacity_bytes: 'capacityBytes',
  available_bytes: 'availableBytes',
  used_bytes: 'usedBytes',
  inodes: 'inodes',
  inodes_free: 'inodesFree',
  inodes_used: 'inodesUsed',
} as const;
const containerStates = ['created', 'running', 'exited', 'unknown'] as const;

type Sample = readonly [labels: readonly string[], value: number];

/** The gauges of `/metrics`, with upstream's names. */
export function registerNodeGauges(registry: MetricsRegistry, node: NodeContents): void {
  const gauge = (name: string, help: string, labels: string[], read: () => Iterable<Sample>) =>
    registry.computed('gauge', { name, help, labels }, read);
  const claimGauge = (name: string, help: string, read: (stats: VolumeStats) => number | undefined) =>
    gauge(`kubelet_volume_stats_${name}`, help, ['namespace', 'persistentvolumeclaim'], () =>
      byClaim(node.volumeStats(), read),
    );
  gauge('kubelet_node_name', 'Always 1; the label names the node', ['node'], () => [[[node.nodeName], 1]]);
  gauge('kubelet_desired_pods', 'Number of pods that the node is to run', [], () => [[[], node.pods().length]]);
  gauge('kubelet_running_pods', 'Number of pods that have a running pod sandbox', [], () => [
    [[], node.pods().filter(({ sandboxes }) => sandboxes.some(({ ready }) => ready)).length],
  ]);
  gauge('kubelet_running_containers', 'Number of containers currently running', ['container_state'], () => {
    const containers = node.pods().flatMap((pod) => pod.containers);
    return containerStates.map((name) => [[name], containers.filter(({ state }) => state === name).length]);
  });
  for (const [name, field] of Object.entries(volumeFields))
    claimGauge(name, `Of a claimed volume: ${name.replace('_', ' ')}`, (stats) => stats[field]);
  claimGauge(
    'health_status_abnormal',
    '1 where its driver finds a claimed volume abnormal',
    ({ volumeHealthStats }) => volumeHealthStats && Number(volumeHealthStats.abnormal),
  );
  gauge('volume_manager_total_volumes', 'Volumes that pods need, and that are set up', ['plugin_name', 'state'], () =>
    [...Map.groupBy(node.volumes(), ({ plugin }) => plugin)].flatMap(([plugin, volumes]): Sample[] => [
      [[plugin, 'desired_state_of_world'], volumes.length],
      [[plugin, 'actual_state_of_world'], volumes.filter(({ isSetUp }) => isSetUp).length],
    ]),
  );
}

/** Several pods may mount one claim. */
function byClaim(volumes: readonly VolumeStats[], read: (stats: VolumeStats) => number | undefined): Iterable<Sample> {
  const samples = new Map<string, Sample>();
  for (const stats of volumes) {
    const [claim, value] = [stats.pvcRef, read(stats)];
    if (claim && value !== undefined)
      samples.set(`${claim.namespace}/${claim.name}`, [[claim.namespace, claim.name], value]);
  }
  return samples.values();
}
