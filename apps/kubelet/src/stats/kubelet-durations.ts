import type { Clock } from '@orrery/runtime';
import { Durations, type MetricsRegistry } from '@orrery/service';

/** Seconds; a start includes the pulls of images. */
const podStartBuckets = [
  0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200, 1800, 2700, 3600,
];

export type KubeletDurations = ReturnType<typeof kubeletDurations>;

/** The histograms of `/metrics`, with upstream's names. */
export function kubeletDurations(registry: MetricsRegistry, clock: Clock) {
  const labels = ['operation_type'];
  return {
    podStart: new Durations(registry, clock, {
      name: 'kubelet_pod_start_duration_seconds',
      help: 'Time from when the kubelet first saw a pod until it ran',
      buckets: podStartBuckets,
    }),
    podWorker: new Durations(registry, clock, {
      name: 'kubelet_pod_worker_duration_seconds',
      help: 'Time of one sync of a pod: its first (create), a later one (sync), or one that terminates it (kill)',
      labels,
    }),
    cgroups: new Durations(registry, clock, {
      name: 'kubelet_cgroup_manager_duration_seconds',
      help: 'Time to create, update or destroy the cgroup of a pod',
      labels,
    }),
    relist: new Durations(registry, clock, {
      name: 'kubelet_pleg_relist_duration_seconds',
      help: 'Time to list all sandboxes and containers of the runtime',
    }),
    relistInterval: new Durations(registry, clock, {
      name: 'kubelet_pleg_relist_interval_seconds',
      help: 'Time from one such list to the next',
      buckets: [0.5, 1, 2.5, 5, 10, 30, 60, 150, 300, 600],
    }),
  };
}
