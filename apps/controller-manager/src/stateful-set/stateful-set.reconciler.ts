import {
  type Draft,
  isAlreadyExists,
  isNamespaceTerminating,
  type KubernetesRelease,
  keyOf,
  type ObjectKey,
  PersistentVolumeClaim,
  Pod,
  StatefulSet,
  semanticEqual,
} from '@orrery/api/objects';
import type { EventRecorder, Informers, Lister } from '@orrery/client';
import {
  done,
  nextAvailabilityIn,
  type Outcome,
  OwnedObjects,
  type ReconcileContext,
  Reconciler,
  requeueAfterShortest,
  watch,
  watchAdoptable,
} from '@orrery/controller';
import { type Clock, errorMessage, type Milliseconds } from '@orrery/runtime';
import { FailedPods } from '../pod-control/failed-pods.ts';
import { slowStart } from '../pod-control/pod-control.ts';
import { RevisionHistory } from '../revision-history/revision-history.ts';
import { planStatefulSet, type SetRevisions, type StatefulSetPlan } from './plan-stateful-set.ts';
import { StatefulClaims } from './stateful-claims.ts';
import { statefulEvents } from './stateful-events.ts';
import { identityLabels, isSurplus, ordinalOf, revisionLabel } from './stateful-pod.ts';
import { statefulSetStatus } from './stateful-set-status.ts';

/** Keeps numbered pods, each with a name and claims that stay. */
@Reconciler({
  for: StatefulSet,
  owns: [Pod],
  watches: [watchAdoptable(Pod, StatefulSet), watch(PersistentVolumeClaim, setsWaitingForClaim)],
  name: 'statefulset-controller',
})
export class StatefulSetReconciler {
  private readonly events: EventRecorder;
  private readonly sets: Lister<StatefulSet>;
  private readonly pods: OwnedObjects<Pod>;
  private readonly history: RevisionHistory<StatefulSet>;
  private readonly claims: StatefulClaims;
  private readonly failed: FailedPods;

  constructor(
    informers: Informers,
    events: EventRecorder,
    private readonly clock: Clock,
    private readonly release: KubernetesRelease,
  ) {
    this.events = statefulEvents(events, release);
    this.sets = informers.for(StatefulSet).lister;
    this.pods = new OwnedObjects(informers, Pod, StatefulSet);
    this.history = new RevisionHistory(informers, StatefulSet, 'controller.kubernetes.io/hash');
    this.claims = new StatefulClaims(informers, this.events);
    this.failed = new FailedPods(clock);
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const set = this.sets.get(key);
    // Garbage collection takes its pods and revisions away, and none may come back.
    if (set === undefined || set.metadata.deletionTimestamp !== undefined) return done();
    const isNumbered = (pod: Pod) => ordinalOf(pod, set) !== undefined;
    const pods = await this.pods.claim(context.api, set, set.spec.selector, isNumbered);
    const known = await this.history.list(set, context);
    const { revision: update, collisionCount } = await this.history.current(set, known, context);
    const current = known.find(({ metadata }) => metadata.name === set.status.currentRevision) ?? update;
    const revisions = { current, update };
    if (context.signal.aborted) return done();

    const now = this.clock.now();
    const status = statefulSetStatus(set, pods, revisions, collisionCount, now, this.release);
    const plan = planStatefulSet(set, pods, revisions, now, (ordinal) => this.claims.isFree(set, ordinal));
    const { due, waits } = this.duePods(set, plan.delete);
    try {
      await this.keepPods(set, pods, context);
      if (this.checkStrategy(set)) await this.applyPlan(set, { ...plan, delete: due }, context);
    } finally {
      const isChanged = !context.signal.aborted && !semanticEqual(status, set.status);
      if (isChanged) await context.api.updateStatus(StatefulSet, { ...set, status });
    }
    await this.truncateHistory(set, pods, known, revisions, context);
    return requeueAfterShortest([...waits, nextAvailabilityIn(set.spec.minReadySeconds, pods, now)]);
  }

  /** False, with an event, for a set that was stored before its strategy's gate was turned off. */
  private checkStrategy(set: StatefulSet): boolean {
    if (set.spec.updateStrategy?.type !== 'Recreate' || this.release.has('StatefulSetRecreateStrategy')) return true;
    const { namespace, name } = set.metadata;
    const message = `statefulset ${namespace}/${name} uses Recreate strategy but feature gate StatefulSetRecreateStrategy is disabled`;
    this.events.event(set, 'Warning', 'UnknownStrategy', message);
    return false;
  }

  /** Which of these pods may be deleted now, and the times until the others may: those that have failed and are to come back. */
  private duePods(set: StatefulSet, pods: readonly Pod[]): { due: Pod[]; waits: Milliseconds[] } {
    this.failed.forgetOld();
    const waits: Milliseconds[] = [];
    const due = pods.filter((pod) => {
      const comesBack = pod.status.phase === 'Failed' && !isSurplus(set, ordinalOf(pod, set) ?? 0);
      const pause = comesBack ? this.failed.pauseFor(set, pod.metadata.name) : 0;
      if (pause > 0) waits.push(pause);
      return pause === 0;
    });
    return { due, waits };
  }

  /** What pods that are there already may lack: claims, their owners, the labels of their number. */
  private async keepPods(set: StatefulSet, pods: readonly Pod[], context: ReconcileContext): Promise<void> {
    for (const pod of pods) {
      const ordinal = ordinalOf(pod, set) ?? 0;
      const goes = isSurplus(set, ordinal);
      if (pod.status.phase === 'Pending' && !goes) await this.claims.create(set, ordinal, context);
      await this.claims.assignOwner(set, pod, ordinal, goes, context);
      const labels = { ...pod.metadata.labels, ...identityLabels(pod.metadata.name, ordinal) };
      if (semanticEqual(labels, pod.metadata.labels)) continue;
      await this.told(set, 'Update', pod.metadata.name, () =>
        context.api.patch(Pod, keyOf(pod), { type: 'merge', body: { metadata: { labels } } }),
      );
    }
  }

  private async applyPlan(set: StatefulSet, plan: StatefulSetPlan, context: ReconcileContext): Promise<void> {
    const { api, signal } = context;
    await slowStart(plan.create, signal, (draft) => this.createPod(set, draft, context));
    for (const pod of plan.delete) {
      if (signal.aborted) return;
      const options = { preconditions: { uid: pod.metadata.uid } };
      await this.told(set, 'Delete', pod.metadata.name, () => api.delete(Pod, keyOf(pod), options));
    }
  }

  private async createPod(set: StatefulSet, draft: Draft<Pod>, context: ReconcileContext): Promise<void> {
    const name = draft.metadata.name ?? '';
    await this.claims.create(set, Number(name.slice(set.metadata.name.length + 1)), context);
    try {
      await this.told(set, 'Create', name, () => context.api.create(Pod, draft));
    } catch (error) {
      if (!isNamespaceTerminating(error)) throw error;
    }
  }

  /** Does the work and tells the set's events how it went. */
  private async told(
    set: StatefulSet,
    verb: 'Create' | 'Update' | 'Delete',
    pod: string,
    work: () => Promise<unknown>,
  ): Promise<void> {
    const subject = `${verb} Pod ${pod} in StatefulSet ${set.metadata.name}`;
    try {
      await work();
      this.events.event(set, 'Normal', `Successful${verb}`, `${subject} successful`);
    } catch (error) {
      if (!isAlreadyExists(error) && !isNamespaceTerminating(error)) {
        this.events.event(set, 'Warning', `Failed${verb}`, `${subject} failed error: ${errorMessage(error)}`);
      }
      throw error;
    }
  }

  private truncateHistory(
    set: StatefulSet,
    pods: readonly Pod[],
    known: Parameters<RevisionHistory<StatefulSet>['truncate']>[1],
    { current, update }: SetRevisions,
    context: ReconcileContext,
  ): Promise<void> {
    const live = new Set([current.metadata.name, update.metadata.name]);
    for (const { metadata } of pods) live.add(metadata.labels?.[revisionLabel] ?? '');
    return this.history.truncate(set, known, ({ metadata }) => live.has(metadata.name), context);
  }
}

/** A claim that goes with an earlier pod holds up the next one of its number. */
function setsWaitingForClaim({ metadata }: PersistentVolumeClaim): ObjectKey[] {
  const pods = (metadata.ownerReferences ?? []).filter(({ kind }) => kind === 'Pod');
  return pods.map(({ name }) => ({ namespace: metadata.namespace ?? '', name: name.replace(/-\d+$/, '') }));
}
