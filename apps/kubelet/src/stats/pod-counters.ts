import type { ContainerStatus, Pod, PodStatus } from '@orrery/api/objects';
import type { MetricsRegistry } from '@orrery/service';

const statusLists = {
  container: 'containerStatuses',
  init_container: 'initContainerStatuses',
  ephemeral_container: 'ephemeralContainerStatuses',
} as const;

/** The counters of `/metrics`: starts and ends of pods and containers since this kubelet started. */
export class PodCounters {
  constructor(private readonly registry: MetricsRegistry) {}

  /** An attempt to start the pod's sandbox. */
  sandboxStarted(pod: Pod, hasFailed: boolean): void {
    this.count('started_pods_total', 'Attempts to start pods');
    this.count('started_pods_errors_total', 'Failed attempts to start pods', {}, Number(hasFailed));
    if (pod.spec.hostUsers !== false) return;
    this.count('started_user_namespaced_pods_total', 'Attempts to start pods with a user namespace');
    this.countUserNamespaceErrors(Number(hasFailed));
  }

  /** An attempt to start a container; `code` is the reason of its failure. */
  containerStarted({ spec }: Pod, name: string, code: string | undefined): void {
    const isIn = (list: readonly { name: string }[] = []) => list.some((one) => one.name === name);
    const other = isIn(spec.initContainers) ? 'init_container' : 'ephemeral_container';
    const labels = { container_type: isIn(spec.containers) ? 'container' : other };
    this.count('started_containers_total', 'Attempts to start containers', labels);
    if (code === undefined) return;
    this.count('started_containers_errors_total', 'Failed attempts to start containers', { ...labels, code });
    // A user namespace that cannot be made shows only when a container is.
    if (spec.hostUsers === false) this.countUserNamespaceErrors(1);
  }

  /** Counts the runs that have ended between two statuses of a pod. */
  statusChanged(before: PodStatus, after: PodStatus): void {
    for (const [type, list] of Object.entries(statusLists)) {
      const known = new Set(endedRuns(before[list]).map(({ containerID }) => containerID));
      for (const { containerID, exitCode, reason = '' } of endedRuns(after[list])) {
        if (known.has(containerID)) continue;
        known.add(containerID);
        const labels = { container_type: type, exit_code: `${exitCode}`, reason };
        this.count('terminated_containers_total', 'Runs of containers that have ended', labels);
      }
    }
  }

  /** `signal` is the threshold's, or that of a pod's own limit. */
  podEvicted(signal: string): void {
    this.count('evictions', 'Pods that this kubelet has evicted', { eviction_signal: signal });
  }

  text(): string {
    return this.registry.text();
  }

  private countUserNamespaceErrors(amount: number): void {
    const help = 'Failed attempts to start pods with a user namespace, or their containers';
    this.count('started_user_namespaced_pods_errors_total', help, {}, amount);
  }

  private count(name: string, help: string, labels: Record<string, string> = {}, amount = 1): void {
    const series = this.registry.counter({ name: `kubelet_${name}`, help, labels: Object.keys(labels) });
    series.of(...Object.values(labels)).add(amount);
  }
}

function endedRuns(statuses: readonly ContainerStatus[] = []) {
  return statuses.flatMap(({ state, lastState }) => [state, lastState].flatMap((one) => one?.terminated ?? []));
}
