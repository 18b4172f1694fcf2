import type { Pod } from '@orrery/api/objects';
import { containerStates, sandboxStates } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { MetricsRegistry } from '@orrery/service';
import type { VolumeStats } from '../volumes/volumes-of-pod.ts';

export interface NodeContents {
  readonly nodeName: string;
  readonly pods: readonly Pod[];
  readonly sandboxes: readonly cri.PodSandbox[];
  readonly containers: readonly cri.Container[];
  readonly volumes: readonly VolumeStats[];
}

const volumeFields = {
  capacity_bytes: 'capacityBytes',
  available_bytes: 'availableBytes',
  used_bytes: 'usedBytes',
  inodes: 'inodes',
  inodes_free: 'inodesFree',
  inodes_used: 'inodesUsed',
} as const;

/** What `/metrics` answers, with upstream's names. */
export function kubeletMetrics({ nodeName, pods, sandboxes, containers, volumes }: NodeContents): string {
  const registry = new MetricsRegistry();
  const gauge = (name: string, help: string, ...labels: string[]) =>
    registry.gauge({ name: `kubelet_${name}`, help, labels });
  gauge('node_name', 'Always 1; the label names the node', 'node').of(nodeName).set(1);
  gauge('desired_pods', 'Number of pods that the node is to run').of().set(pods.length);
  gauge('running_pods', 'Number of pods that have a running pod sandbox')
    .of()
    .set(sandboxes.filter(({ state }) => state === sandboxStates.ready).length);
  const byState = gauge('running_containers', 'Number of containers currently running', 'container_state');
  for (const [name, state] of Object.entries(containerStates))
    byState.of(name).set(containers.filter((one) => one.state === state).length);
  for (const [name, field] of Object.entries(volumeFields)) {
    const series = gauge(
      `volume_stats_${name}`,
      `Of a claimed volume: ${name.replace('_', ' ')}`,
      'namespace',
      'persistentvolumeclaim',
    );
    for (const { pvcRef, [field]: value } of volumes)
      if (pvcRef && value !== undefined) series.of(pvcRef.namespace, pvcRef.name).set(value);
  }
  const health = gauge(
    'volume_stats_health_status_abnormal',
    '1 where its driver finds a claimed volume abnormal',
    'namespace',
    'persistentvolumeclaim',
  );
  for (const { pvcRef, volumeHealthStats } of volumes)
    if (pvcRef && volumeHealthStats) health.of(pvcRef.namespace, pvcRef.name).set(Number(volumeHealthStats.abnormal));
  return registry.text();
}
