import { type ApiObject, DaemonSet, Deployment, Job, Node, Pod, ReplicaSet, StatefulSet } from '@orrery/api/objects';
import { isPodActive, isPodReady } from '@orrery/controller';
import { nameOf, type StoredObjects } from '../cluster-model/stored-objects.ts';
import { workloadNamespace as namespace } from '../cluster-model/topology.ts';
import { isFinished } from './job-counts.ts';

/** What the workloads' controllers have left undone. A rollout may wait for an unscheduled pod, which has its own check. */
export function* workloadProblems(objects: StoredObjects): Generator<string> {
  const podsOf = (owner: ApiObject) => objects.ownedBy(Pod, owner).filter(isPodActive);
  for (const set of objects.list(ReplicaSet, namespace)) {
    yield* differs(set, 'pods', podsOf(set).length, set.spec.replicas);
    yield* differs(set, 'availableReplicas', set.status.availableReplicas, podsOf(set).filter(isPodReady).length);
  }
  for (const deployment of objects.list(Deployment, namespace)) {
    const pods = objects.ownedBy(ReplicaSet, deployment).flatMap(podsOf);
    yield* rolloutProblems(deployment, pods, deployment.spec.replicas, deployment.status.readyReplicas);
  }
  for (const set of objects.list(StatefulSet, namespace))
    yield* rolloutProblems(set, podsOf(set), set.spec.replicas, set.status.readyReplicas);
  for (const set of objects.list(DaemonSet, namespace))
    yield* rolloutProblems(set, podsOf(set), objects.list(Node).length, set.status.numberReady);
  for (const job of objects.list(Job, namespace))
    if (!isFinished(job) && podsOf(job).every(isScheduled)) yield `${nameOf(job)} has not finished`;
}

function* rolloutProblems(
  workload: Deployment | StatefulSet | DaemonSet,
  pods: readonly Pod[],
  replicas = 0,
  ready = 0,
): Generator<string> {
  yield* differs(workload, 'observedGeneration', workload.status.observedGeneration, workload.metadata.generation);
  if (!pods.every(isScheduled)) return;
  const image = workload.spec.template.spec?.containers[0]?.image;
  yield* differs(workload, 'pods', pods.length, replicas);
  yield* differs(
    workload,
    'updated pods',
    pods.filter(({ spec }) => spec.containers[0]?.image === image).length,
    replicas,
  );
  yield* differs(workload, 'ready pods in the status', ready, replicas);
}

export function* differs(
  object: ApiObject,
  what: string,
  actual: number | string = 0,
  expected: number | string = 0,
): Generator<string> {
  if (actual !== expected) yield `${nameOf(object)}: ${what}: ${actual}, expected ${expected}`;
}

export function isScheduled({ spec }: Pod): boolean {
  return Boolean(spec.nodeName);
}
