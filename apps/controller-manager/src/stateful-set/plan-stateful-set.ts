import type { ControllerRevision, Draft, Pod, StatefulSet } from '@orrery/api/objects';
import { isPodAvailable, isPodTerminal } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';
import { scaled } from '../pod-control/scaled-amount.ts';
import { templateOf } from '../revision-history/revision-history.ts';
import { isOfRevision, ordinalOf, statefulPod } from './stateful-pod.ts';

/** The revision that the set comes from, and the one that it goes to. The same while no update is on its way. */
export interface SetRevisions {
  readonly current: ControllerRevision;
  readonly update: ControllerRevision;
}

/** What is to be done now. One pod at a time, unless the set manages its pods in parallel. */
export interface StatefulSetPlan {
  readonly create: readonly Draft<Pod>[];
  readonly delete: readonly Pod[];
}

const nothing: StatefulSetPlan = { create: [], delete: [] };

/**
 * Fills gaps from the lowest number up, then gives up surplus pods from the highest down, then replaces pods of another revision, from the highest
 * down. Each waits for the one before. `mayCreate` says whether the claims of that number are free to be used.
 */
export function planStatefulSet(
  set: StatefulSet,
  pods: readonly Pod[],
  revisions: SetRevisions,
  now: Milliseconds,
  mayCreate: (ordinal: number) => boolean,
): StatefulSetPlan {
  if (set.spec.updateStrategy?.type === 'Recreate') {
    // Terminating pods count too: two revisions must never run at the same time.
    const outdated = pods.filter((pod) => !isOfRevision(pod, revisions.update));
    if (outdated.length > 0) return { create: [], delete: outdated.filter(isStaying) };
  }
  const first = set.spec.ordinals?.start ?? 0;
  const count = set.spec.replicas ?? 1;
  const byOrdinal = new Map(pods.map((pod) => [ordinalOf(pod, set) ?? -1, pod]));
  const ordinals = Array.from({ length: count }, (_, index) => first + index);
  const replicas = ordinals.map((ordinal) => byOrdinal.get(ordinal));
  const condemned = [...byOrdinal]
    .filter(([ordinal]) => ordinal < first || ordinal >= first + count)
    .sort(([a], [b]) => b - a)
    .map(([, pod]) => pod);
  const isHealthy = (pod: Pod | undefined) =>
    pod !== undefined && pod.metadata.deletionTimestamp === undefined && isAvailable(pod, set, now);
  const create = (ordinal: number) => podOfOrdinal(set, ordinal, revisions);

  if (set.spec.podManagementPolicy === 'Parallel') {
    const missing = ordinals.filter((ordinal) => !byOrdinal.has(ordinal) && mayCreate(ordinal));
    const ended = replicas.filter((pod) => pod !== undefined && isPodTerminal(pod)) as Pod[];
    const outdated = missing.length + ended.length > 0 ? [] : nextOutdated(set, replicas, revisions, isHealthy);
    const leaving = [...ended, ...condemned, ...outdated];
    return { create: missing.map(create), delete: leaving.filter(isStaying) };
  }

  for (const [index, pod] of replicas.entries()) {
    const ordinal = first + index;
    if (pod === undefined) return mayCreate(ordinal) ? { create: [create(ordinal)], delete: [] } : nothing;
    if (isPodTerminal(pod)) return { create: [], delete: [pod].filter(isStaying) };
    if (!isHealthy(pod)) return nothing;
  }
  const [last] = condemned;
  if (last !== undefined) {
    // An unhealthy pod may go before the healthy ones above it, but not the other way round.
    const sick = condemned.findLast((pod) => !isHealthy(pod));
    const mayGo = isStaying(last) && (isHealthy(last) || last === sick);
    return { create: [], delete: mayGo ? [last] : [] };
  }
  return { create: [], delete: nextOutdated(set, replicas, revisions, isHealthy) };
}

export function isAvailable(pod: Pod, { spec }: StatefulSet, now: Milliseconds): boolean {
  return pod.status.phase === 'Running' && isPodAvailable(pod, spec.minReadySeconds ?? 0, now);
}

function isStaying({ metadata }: Pod): boolean {
  return metadata.deletionTimestamp === undefined;
}

/** The highest pod above the partition with another revision than wanted, once all above it are up again; with `maxUnavailable`, several. */
function nextOutdated(
  { spec }: StatefulSet,
  replicas: readonly (Pod | undefined)[],
  { update }: SetRevisions,
  isHealthy: (pod: Pod | undefined) => boolean,
): Pod[] {
  if (spec.updateStrategy?.type === 'OnDelete') return [];
  const { partition = 0, maxUnavailable = 1 } = spec.updateStrategy?.rollingUpdate ?? {};
  const fromHighest = replicas.slice(partition).reverse();
  const isOutdated = (pod: Pod) => !isOfRevision(pod, update) && isStaying(pod);
  const downMax = scaled(maxUnavailable, replicas.length, Math.floor);
  if (downMax > 1) {
    const outdated = fromHighest.filter((pod) => pod !== undefined).filter(isOutdated);
    const room = Math.max(0, downMax - replicas.filter((pod) => !isHealthy(pod)).length);
    // Pods that are down already take no room: otherwise a broken revision could never be replaced.
    return [...outdated.filter((pod) => !isHealthy(pod)), ...outdated.filter(isHealthy).slice(0, room)];
  }
  for (const pod of fromHighest) {
    if (pod === undefined) return [];
    if (isOutdated(pod)) return [pod];
    if (!isHealthy(pod)) return [];
  }
  return [];
}

/** Below the partition, a pod that is made again keeps the revision from before the update. */
function podOfOrdinal(set: StatefulSet, ordinal: number, { current, update }: SetRevisions): Draft<Pod> {
  const { type, rollingUpdate } = set.spec.updateStrategy ?? {};
  const kept = rollingUpdate ? (rollingUpdate.partition ?? 0) : (set.status.currentReplicas ?? 0);
  const isKept = type !== 'OnDelete' && type !== 'Recreate' && ordinal < (set.spec.ordinals?.start ?? 0) + kept;
  const revision = isKept ? current : update;
  return statefulPod(set, ordinal, revision === update ? set.spec.template : templateOf(revision), revision);
}
