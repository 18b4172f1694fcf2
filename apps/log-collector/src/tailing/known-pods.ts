import type { ContainerStatus, Pod } from '@orrery/api/objects';
import { BoundedMap } from '@orrery/runtime';

export type Labels = Readonly<Record<string, string>>;

const deletedPodsMax = 1_000;

/** The node's pods by the name of their log directory, and the labels of the last deleted ones. */
export class KnownPods {
  /** Until then, an unknown pod may only be late. */
  hasSynced = false;
  private readonly present = new Map<string, Pod>();
  private readonly deleted = new BoundedMap<string, Labels>(deletedPodsMax);
  private changed = new Set<string>();

  observe(previous: Pod | undefined, current: Pod | undefined): void {
    if (previous) this.present.delete(folderOf(previous));
    if (current) this.present.set(folderOf(current), current);
    if (previous && previous.metadata.uid !== current?.metadata.uid)
      this.deleted.set(folderOf(previous), previous.metadata.labels ?? noLabels);
    if (current) this.changed.add(folderOf(current));
  }

  /** `undefined` for an unknown pod. */
  labelsOf(folder: string): Labels | undefined {
    const pod = this.present.get(folder);
    return pod ? (pod.metadata.labels ?? noLabels) : this.deleted.get(folder);
  }

  /** The logs of the pod's running containers, below its directory. A runtime may create one only with its first line. */
  expectedLogs(folder: string): string[] {
    return containerStatusesOf(this.present.get(folder))
      .filter(({ state }) => state?.running)
      .map(logOf);
  }

  /** The newest log of each container of the pod, if the kubelet may soon remove logs of it. */
  endangeredLogs(folder: string): string[] {
    const pod = this.present.get(folder);
    return mayLoseLogs(pod) ? containerStatusesOf(pod).map(logOf) : [];
  }

  /** The directories of the pods that have changed since the last call. */
  takeChanged(): ReadonlySet<string> {
    const { changed } = this;
    this.changed = new Set();
    return changed;
  }
}

/** Whether the kubelet may soon remove a log of the pod: it is going, or one of its containers has ended. */
export function mayLoseLogs(pod: Pod | undefined): boolean {
  if (pod === undefined || pod.metadata.deletionTimestamp !== undefined) return true;
  return containerStatusesOf(pod).some(({ state, lastState }) => state?.terminated ?? lastState?.terminated);
}

export function hasRunningContainer(pod: Pod | undefined): boolean {
  return containerStatusesOf(pod).some(({ state }) => state?.running);
}

function containerStatusesOf(pod: Pod | undefined): ContainerStatus[] {
  const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = pod?.status ?? {};
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses];
}

function logOf({ name, restartCount }: ContainerStatus): string {
  return `${name}/${restartCount ?? 0}.log`;
}

const noLabels: Labels = {};

/** The directory of a static pod has the UID that the kubelet gave it, not that of its mirror pod. */
function folderOf({ metadata: { namespace, name, uid, annotations } }: Pod): string {
  return `${namespace}_${name}_${annotations?.['kubernetes.io/config.mirror'] ?? uid}`;
}
