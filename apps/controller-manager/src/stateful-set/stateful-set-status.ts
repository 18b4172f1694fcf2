import type { KubernetesRelease, Pod, StatefulSet, StatefulSetStatus } from '@orrery/api/objects';
import { isPodReady } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';
import { isAvailable, type SetRevisions } from './plan-stateful-set.ts';
import { recreateProgress } from './recreate-progress.ts';
import { revisionLabel } from './stateful-pod.ts';

export function statefulSetStatus(
  set: StatefulSet,
  pods: readonly Pod[],
  { current, update }: SetRevisions,
  collisionCount: number,
  now: Milliseconds,
  release: KubernetesRelease,
): StatefulSetStatus {
  const running = pods.filter((pod) => pod.status.phase === 'Running' && isPodReady(pod));
  const ofRevision = ({ metadata: { name } }: SetRevisions['current']) =>
    pods.filter(({ metadata }) => !metadata.deletionTimestamp && metadata.labels?.[revisionLabel] === name).length;
  const updated = ofRevision(update);
  const replicas = set.spec.replicas ?? 1;
  const isUpdated =
    (set.spec.updateStrategy?.type !== 'OnDelete' || release.has('onDeleteStatefulSetsComplete')) &&
    [updated, running.length, pods.length].every((number) => number === replicas);
  return {
    ...set.status,
    observedGeneration: set.metadata.generation,
    replicas: pods.length,
    readyReplicas: running.length || undefined,
    availableReplicas: pods.filter((pod) => isAvailable(pod, set, now)).length,
    currentReplicas: (isUpdated ? updated : ofRevision(current)) || undefined,
    updatedReplicas: updated || undefined,
    currentRevision: (isUpdated ? update : current).metadata.name,
    updateRevision: update.metadata.name,
    collisionCount,
    ...recreateProgress(set, pods, { current, update }, isUpdated, now),
  };
}
