import { Deployment, Pod, ReplicaSet, ReplicationController } from '@orrery/api/objects';
import { advanceRemark, secondsAfter } from '../../engine/advances.ts';
import { type DescribedRule, type Finding, note, problem, progressing, ruleFor } from '../../engine/rule.ts';
import { conditionEvidence, conditionOf } from '../../engine/status.ts';
import { idOf } from '../../model/object-id.ts';
import { counted } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { replicaSetsOf } from '../relations/replica-sets.ts';
import {
  allReady,
  creationFailure,
  isActivePod,
  readyText,
  tellingPods,
  unobservedSpec,
  workloadProblems,
} from './controlled-pods.ts';
import { explainRejection } from './rejection.ts';

export const deploymentRules: readonly DescribedRule[] = [
  ruleFor(
    Deployment,
    {
      problems: [...workloadProblems, 'an exceeded progress deadline'],
      notes: ['a paused rollout', '`minReadySeconds`'],
    },
    checkDeployment,
  ),
  ruleFor(ReplicaSet, { problems: workloadProblems }, checkReplicaSet),
  ruleFor(ReplicationController, { problems: workloadProblems }, checkReplicaSet),
];

function checkDeployment(deployment: Deployment, view: ClusterView): Finding[] {
  if (deployment.metadata.deletionTimestamp) return [];
  const { replicas: desired = 1, paused, minReadySeconds } = deployment.spec;
  const { replicas = 0, updatedReplicas = 0, readyReplicas = 0, availableReplicas = 0 } = deployment.status ?? {};
  const sets = replicaSetsOf(view, deployment);
  // Only Recreate waits for the pods of old ReplicaSets to be gone.
  const dependsOn = sets
    .filter(({ spec }) => spec.replicas !== 0 || deployment.spec.strategy?.type === 'Recreate')
    .map(idOf);
  const unobserved = unobservedSpec(view, deployment);
  const ready = readyText(readyReplicas, desired);
  const isRollingOut = replicas > updatedReplicas;
  if (!isRollingOut && availableReplicas >= desired) {
    return [
      ...unobserved,
      allReady(ready, dependsOn),
      ...(paused ? [note('Paused', 'is paused, so changes to its template are not rolled out')] : []),
    ];
  }

  const updated = `${updatedReplicas} of ${counted(desired, 'replica')} updated`;
  const state = progressing('Unavailable', isRollingOut ? `has not finished its rollout (${updated})` : ready, {
    dependsOn,
  });
  if (paused && updatedReplicas < desired) {
    return [
      progressing('Paused', `is paused with ${updated}; "kubectl rollout resume" continues it`, {
        fields: ['spec.paused'],
      }),
      state,
    ];
  }
  const condition = conditionOf(deployment, 'Progressing');
  const evidence = conditionEvidence(condition);
  if (condition?.reason === 'ReplicaSetCreateError') {
    const rejection = explainRejection(view, deployment.metadata.namespace ?? '', condition.message ?? '');
    const text = `cannot create a ReplicaSet${rejection.cause ? '' : `: ${condition.message}`}`;
    if (!rejection.isOutdated) return [problem(condition.reason, text, { ...rejection, evidence })];
  }
  if (condition?.reason === 'ProgressDeadlineExceeded' && unobserved.length === 0) {
    // The controller sets the condition a second after the deadline.
    const atMs = secondsAfter(condition.lastTransitionTime, -1);
    const remark = advanceRemark(view, { field: 'progressDeadlineSeconds', atMs });
    return [{ ...state, health: 'problem', reason: condition.reason, isSymptom: true, evidence, remark }];
  }
  const notes =
    minReadySeconds && readyReplicas > availableReplicas
      ? [note('MinReadySeconds', `counts a pod as available after its minReadySeconds of ${minReadySeconds}`)]
      : [];
  return [...unobserved, state, ...notes];
}

function checkReplicaSet(set: ReplicaSet | ReplicationController, view: ClusterView): Finding[] {
  if (set.metadata.deletionTimestamp) return [];
  const desired = set.spec.replicas ?? 1;
  const { replicas = 0, readyReplicas = 0 } = set.status ?? {};
  const active = view.isListed(Pod, set.metadata.namespace)
    ? view.dependents(set, Pod).filter(isActivePod).length
    : replicas;
  const text = readyText(Math.min(readyReplicas, active), desired);
  const dependsOn = tellingPods(view, set);
  return [
    ...(active < desired ? creationFailure(view, set) : []),
    ...unobservedSpec(view, set),
    Math.min(readyReplicas, active) < desired
      ? progressing('Unavailable', text, { dependsOn })
      : allReady(text, dependsOn),
  ];
}
