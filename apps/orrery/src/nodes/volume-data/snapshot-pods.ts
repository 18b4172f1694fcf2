import type { Pod } from '@orrery/api/objects';
import { podsOf, type Snapshot, someOf } from '@orrery/control';
import { containerLogPath, podLogFolder, restartedContainers } from '@orrery/kubelet';

const consequences = {
  running:
    'these containers are meant to run once, but were running at the time of the save, so a restore starts them again',
  unsaved:
    "these init containers run again after a restore, because a snapshot cannot hold what they do to a pod's network, the kernel or an unsaved volume",
} as const;

/** The logs of the pod's containers that have finished, below the node's log directory. */
export function finishedLogs({ metadata: { namespace = '', name, uid }, status }: Pod): string[] {
  return [status.initContainerStatuses, status.containerStatuses, status.ephemeralContainerStatuses]
    .flatMap((statuses) => statuses ?? [])
    .filter(({ state }) => state?.terminated)
    .map((one) => `${podLogFolder(namespace, name, uid)}/${containerLogPath(one.name, one.restartCount)}`);
}

/** Warns of the containers that a restore of this snapshot with volumes runs a second time. */
export function repeatedContainers(snapshot: Snapshot): string[] {
  const all = podsOf(snapshot).flatMap((pod) =>
    restartedContainers(pod).map(({ name, reason }) => ({
      reason,
      text: `${name} in pod ${pod.metadata.namespace}/${pod.metadata.name}`,
    })),
  );
  return [...Map.groupBy(all, ({ reason }) => reason)].map(
    ([reason, some]) => `${consequences[reason]}: ${someOf(some.map(({ text }) => text))}`,
  );
}
