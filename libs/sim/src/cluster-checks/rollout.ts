import { Deployment, ReplicaSet } from '@orrery/api/objects';
import { controllerOf } from '@orrery/client';
import type { ObjectChange } from '../cluster-model/cluster-simulation.ts';
import { changeOf, nameOf } from '../cluster-model/stored-objects.ts';
import { type Invariant, isBy, type Observed, sum } from './invariant.ts';

/** The Deployment controller has changed the size of a ReplicaSet. */
interface Resize {
  readonly deployment: Deployment;
  /** The specs that the controller may have acted on: those since `status.observedGeneration`. */
  readonly specs: readonly Deployment['spec'][];
  readonly replicaSets: readonly ReplicaSet[];
  readonly before: ReplicaSet | undefined;
  readonly after: ReplicaSet;
}

/** A ReplicaSet grows only within `replicas + maxSurge`. */
export function rolloutSurge(observed: Observed): Invariant {
  const resizeOf = resizes(observed);
  return (change) => {
    const resize = resizeOf(change);
    if (resize === undefined || sizeOf(resize.after) <= sizeOf(resize.before)) return undefined;
    const total = sum(resize.replicaSets.map(sizeOf));
    const allowed = Math.max(...resize.specs.map((spec) => limitsOf(spec).totalMax));
    return total > allowed ? `${nameOf(resize.deployment)} has ${total} replicas, and may have ${allowed}` : undefined;
  };
}

/** A rolling update gives up available pods only within `maxUnavailable`. */
export function rolloutAvailability(observed: Observed): Invariant {
  const resizeOf = resizes(observed);
  const losses: { uid: string; at: number; available: number }[] = [];
  const mayAppearAvailable = (set: ReplicaSet): number => {
    const recent = losses.filter(({ uid, at }) => uid === set.metadata.uid && observed.disturbances.isRecent(at));
    return Math.max(availableOf(set), ...recent.map(({ available }) => available));
  };
  return (change) => {
    const { previous, object } = changeOf(ReplicaSet, change) ?? {};
    if (previous && object && availableOf(object) < availableOf(previous))
      losses.push({ uid: object.metadata.uid, at: observed.disturbances.now, available: availableOf(previous) });
    const resize = resizeOf(change);
    if (resize === undefined || !rollsAvailablePods(resize)) return undefined;
    const others = resize.replicaSets.filter((set) => set !== resize.after);
    const left = sizeOf(resize.after) + sum(others.map(mayAppearAvailable));
    const needed = Math.min(...resize.specs.map((spec) => limitsOf(spec).availableMin));
    return left < needed
      ? `${nameOf(resize.deployment)} keeps ${left} available replicas, and needs ${needed}`
      : undefined;
  };
}

/** Proportional scaling ignores availability. */
function rollsAvailablePods({ before, after, specs }: Resize): boolean {
  const desired = before?.metadata.annotations?.['deployment.kubernetes.io/desired-replicas'];
  const isScaling = specs.some(({ replicas, paused }) => paused || String(replicas) !== desired);
  return !isScaling && sizeOf(after) < Math.min(sizeOf(before), availableOf(after));
}

function resizes({ objects }: Observed): (change: ObjectChange) => Resize | undefined {
  const versions = new Map<string, Deployment[]>();
  return (change) => {
    const changed = changeOf(Deployment, change)?.object;
    if (changed) {
      const all = [...(versions.get(changed.metadata.uid) ?? []), changed];
      const observed = changed.status.observedGeneration ?? 0;
      versions.set(
        changed.metadata.uid,
        all.filter(({ metadata }) => (metadata.generation ?? 0) >= observed),
      );
    }
    const { object: after, previous: before } = changeOf(ReplicaSet, change) ?? {};
    if (after === undefined || !isBy('deployment-controller', change)) return undefined;
    const known = versions.get(controllerOf(after)?.uid ?? '') ?? [];
    const deployment = known.at(-1);
    if (deployment === undefined) return undefined;
    const replicaSets = objects.ownedBy(ReplicaSet, deployment);
    return { deployment, specs: known.map(({ spec }) => spec), replicaSets, before, after };
  };
}

/** Computed here again: a bug in the controller's arithmetic must not move the limit. */
function limitsOf({ replicas = 1, strategy }: Deployment['spec']): { totalMax: number; availableMin: number } {
  if (strategy?.type === 'Recreate') return { totalMax: replicas, availableMin: 0 };
  const amount = (value: number | string = 0) =>
    typeof value === 'number' ? value : (Number.parseInt(value, 10) * replicas) / 100;
  const surge = Math.ceil(amount(strategy?.rollingUpdate?.maxSurge));
  const unavailable = Math.floor(amount(strategy?.rollingUpdate?.maxUnavailable));
  return { totalMax: replicas + surge, availableMin: replicas - (surge + unavailable === 0 ? 1 : unavailable) };
}

function sizeOf(replicaSet: ReplicaSet | undefined): number {
  return replicaSet?.spec.replicas ?? 0;
}

function availableOf({ status }: ReplicaSet): number {
  return status.availableReplicas ?? 0;
}
