import { Pod, Service, StatefulSet } from '@orrery/api/objects';
import { missingObject } from '../../engine/causes.ts';
import { type Finding, note, progressing, ruleFor } from '../../engine/rule.ts';
import { conditionOf } from '../../engine/status.ts';
import { objectId } from '../../model/object-id.ts';
import { counted } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import {
  allReady,
  creationFailure,
  isActivePod,
  podCount,
  readyText,
  tellingPods,
  unobservedSpec,
  workloadProblems,
} from './controlled-pods.ts';

const finds = {
  problems: [...workloadProblems, 'an unready pod that blocks its own update'],
  notes: ['a missing headless Service', 'older pods under `OnDelete` or a partition'],
};

export const statefulSetRule = ruleFor(StatefulSet, finds, (set, view) => {
  if (set.metadata.deletionTimestamp) return undefined;
  const { replicas: desired = 1, serviceName } = set.spec;
  const service = serviceName ? missingObject(view, objectId(Service, set.metadata.namespace, serviceName)) : undefined;
  return [
    ...(podCount(view, set, set.status?.replicas) < desired ? creationFailure(view, set) : []),
    ...unobservedSpec(view, set),
    rolloutState(view, set),
    ...(service ? [note('NoHeadlessService', 'has no DNS names for its pods', { cause: service })] : []),
  ];
});

function rolloutState(view: ClusterView, set: StatefulSet): Finding {
  const { replicas: desired = 1, updateStrategy, podManagementPolicy } = set.spec;
  const { readyReplicas = 0, updatedReplicas = 0, updateRevision } = set.status ?? {};
  const dependsOn = tellingPods(view, set);
  const ready = readyText(readyReplicas, desired);
  const outdated = view
    .dependents(set, Pod)
    .filter(({ metadata }) => updateRevision && metadata.labels?.['controller-revision-hash'] !== updateRevision);
  const partition = updateStrategy?.rollingUpdate?.partition ?? 0;
  const isOnDelete = updateStrategy?.type === 'OnDelete';
  if (readyReplicas < desired) {
    // An ordered rollout waits for a broken pod to become ready, even after its template has been repaired.
    const blocker = outdated.find((pod) => isActivePod(pod) && conditionOf(pod, 'Ready')?.status !== 'True');
    const isBlocked = blocker && partition === 0 && (isOnDelete || podManagementPolicy !== 'Parallel');
    const hint = isBlocked
      ? ` (Pod ${blocker.metadata.name} keeps an older template while it is unready; delete it to update it)`
      : '';
    return progressing('Unavailable', `${ready}${hint}`, { dependsOn });
  }
  if (outdated.length === 0) return allReady(ready, dependsOn);
  if (isOnDelete || outdated.length <= partition) {
    const strategy = isOnDelete ? 'is OnDelete' : `has partition ${partition}`;
    return allReady(
      `${ready}, ${outdated.length} with an older template, since its updateStrategy ${strategy}`,
      dependsOn,
    );
  }
  return progressing(
    'RollingOut',
    `has not finished its rollout (${updatedReplicas} of ${counted(desired, 'replica')} updated)`,
    { dependsOn },
  );
}
