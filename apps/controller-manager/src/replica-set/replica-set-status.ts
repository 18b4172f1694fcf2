import {
  labelSetMatcher,
  type Pod,
  type ReplicaSet,
  type ReplicaSetCondition,
  type ReplicaSetStatus,
} from '@orrery/api/objects';
import { isPodActive, isPodAvailable, isPodReady } from '@orrery/controller';
import { formatTime, type Milliseconds } from '@orrery/runtime';
import type { PodFailure } from '../pod-control/pod-control.ts';

/** All but `terminating` are of active pods. */
export type ReplicaCounts = Readonly<Record<'active' | 'fullyLabeled' | 'ready' | 'available' | 'terminating', number>>;

export function countReplicas(replicaSet: ReplicaSet, owned: readonly Pod[], now: Milliseconds): ReplicaCounts {
  const active = owned.filter(isPodActive);
  const template = labelSetMatcher(replicaSet.spec.template?.metadata?.labels);
  const minReadySeconds = replicaSet.spec.minReadySeconds ?? 0;
  return {
    active: active.length,
    fullyLabeled: active.filter((pod) => template.matches(pod.metadata.labels)).length,
    ready: active.filter(isPodReady).length,
    available: active.filter((pod) => isPodAvailable(pod, minReadySeconds, now)).length,
    terminating: owned.filter(isTerminatingReplica).length,
  };
}

export function replicaSetStatus(
  replicaSet: ReplicaSet,
  counts: ReplicaCounts,
  failure: PodFailure | undefined,
  now: Milliseconds,
): ReplicaSetStatus {
  const conditions = conditionsAfter(replicaSet.status.conditions ?? [], failure, now);
  return {
    replicas: counts.active,
    fullyLabeledReplicas: counts.fullyLabeled || undefined,
    readyReplicas: counts.ready || undefined,
    availableReplicas: counts.available || undefined,
    terminatingReplicas: counts.terminating,
    observedGeneration: replicaSet.metadata.generation,
    conditions: conditions.length > 0 ? conditions : undefined,
  };
}

export function isTerminatingReplica(pod: Pod): boolean {
  const { phase } = pod.status;
  return pod.metadata.deletionTimestamp !== undefined && phase !== 'Succeeded' && phase !== 'Failed';
}

function conditionsAfter(
  conditions: readonly ReplicaSetCondition[],
  failure: PodFailure | undefined,
  now: Milliseconds,
): ReplicaSetCondition[] {
  const others = conditions.filter(({ type }) => type !== 'ReplicaFailure');
  if (failure === undefined) return others;
  const current = conditions.find(({ type }) => type === 'ReplicaFailure');
  if (current?.status === 'True' && current.reason === failure.reason) return [...conditions];
  return [...others, { type: 'ReplicaFailure', status: 'True', lastTransitionTime: formatTime(now), ...failure }];
}
