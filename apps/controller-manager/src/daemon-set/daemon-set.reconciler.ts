import { DaemonSet, keyOf, Node, type ObjectKey, Pod, semanticEqual } from '@orrery/api/objects';
import { controllerOf, type EventRecorder, type Informers, type Lister } from '@orrery/client';
import {
  done,
  isPodAvailable,
  isPodReady,
  nextAvailabilityIn,
  type Outcome,
  OwnedObjects,
  PodsOfNodes,
  type ReconcileContext,
  Reconciler,
  requeueAfterShortest,
  watch,
  watchAdoptable,
} from '@orrery/controller';
import type { Clock, Milliseconds } from '@orrery/runtime';
import { FailedPods } from '../pod-control/failed-pods.ts';
import { ManagePodsError, PodControl } from '../pod-control/pod-control.ts';
import { RevisionHistory } from '../revision-history/revision-history.ts';
import { daemonPod, hashLabel, isUpdated, placementOn } from './daemon-pod.ts';
import { type DaemonNode, daemonNodes, endedOn, planDaemonSet } from './plan-daemon-set.ts';

/** Pods created or deleted in one run; the rest follows in the next. */
const changesMax = 250;

/** Keeps one pod on each node that the set's template fits. */
@Reconciler({
  for: DaemonSet,
  owns: [Pod],
  watches: [watchAdoptable(Pod, DaemonSet), watch(Node, setsConcernedBy)],
  name: 'daemonset-controller',
})
export class DaemonSetReconciler {
  private readonly daemonSets: Lister<DaemonSet>;
  private readonly nodes: Lister<Node>;
  private readonly pods: OwnedObjects<Pod>;
  private readonly history: RevisionHistory<DaemonSet>;
  private readonly podControl: PodControl;
  private readonly failed: FailedPods;

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
  ) {
    this.daemonSets = informers.for(DaemonSet).lister;
    this.nodes = informers.for(Node).lister;
    this.pods = new OwnedObjects(informers, Pod, DaemonSet);
    new PodsOfNodes(informers);
    this.history = new RevisionHistory(informers, DaemonSet, hashLabel);
    this.podControl = new PodControl(events);
    this.failed = new FailedPods(clock);
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const daemonSet = this.daemonSets.get(key);
    // Garbage collection takes its pods and revisions away, and none may come back.
    if (daemonSet === undefined || daemonSet.metadata.deletionTimestamp !== undefined) return done();
    const { matchLabels = {}, matchExpressions = [] } = daemonSet.spec.selector;
    if (Object.keys(matchLabels).length + matchExpressions.length === 0) {
      const message = 'This daemon set is selecting all pods. A non-empty selector is required.';
      this.events.event(daemonSet, 'Warning', 'SelectingAll', message);
      return done();
    }
    return this.advance(daemonSet, context);
  }

  private async advance(daemonSet: DaemonSet, context: ReconcileContext): Promise<Outcome> {
    const pods = await this.pods.claim(context.api, daemonSet, daemonSet.spec.selector);
    const revisions = await this.history.list(daemonSet, context);
    const { revision, collisionCount } = await this.history.current(daemonSet, revisions, context);
    const hash = revision.metadata.labels?.[hashLabel] ?? '';
    if (context.signal.aborted) return done();

    const now = this.clock.now();
    const nodes = daemonNodes(daemonSet, this.nodes.list(), pods);
    const plan = planDaemonSet(nodes, { daemonSet, hash, now });
    const { due, wait } = this.endedPods(daemonSet, nodes);
    const drafts = plan.create.slice(0, changesMax).map((node) => daemonPod(daemonSet, node, hash));
    const created = await this.podControl.create(daemonSet, drafts, context);
    const deleted = await this.podControl.delete(
      daemonSet,
      [...new Set([...due, ...plan.delete])].slice(0, changesMax),
      context,
    );
    if (context.signal.aborted) return done();

    const status = { ...this.statusOf(daemonSet, nodes, hash, now), collisionCount: collisionCount || undefined };
    if (!semanticEqual(status, daemonSet.status)) await context.api.updateStatus(DaemonSet, { ...daemonSet, status });
    const failure = created.failure ?? deleted.failure;
    if (failure !== undefined) throw new ManagePodsError(failure);
    const live = new Set([hash, ...pods.map(({ metadata }) => metadata.labels?.[hashLabel])]);
    await this.history.truncate(
      daemonSet,
      revisions,
      ({ metadata }) => live.has(metadata.labels?.[hashLabel]),
      context,
    );
    return requeueAfterShortest([wait, nextAvailabilityIn(daemonSet.spec.minReadySeconds, pods, now)]);
  }

  /** Pods that have ended and may be replaced now, and the time until the next one may. */
  private endedPods(
    daemonSet: DaemonSet,
    nodes: readonly DaemonNode[],
  ): { due: Pod[]; wait: Milliseconds | undefined } {
    const due: Pod[] = [];
    this.failed.forgetOld();
    const waits: Milliseconds[] = [];
    for (const node of nodes) {
      // Only what is deleted now makes the next pause longer.
      if (due.length >= changesMax) break;
      for (const pod of endedOn(node)) {
        const hasFailed = pod.status.phase === 'Failed';
        const pause = hasFailed ? this.failed.pauseFor(daemonSet, node.name) : 0;
        if (pause > 0) {
          waits.push(pause);
          continue;
        }
        const place = `daemon pod ${pod.metadata.namespace}/${pod.metadata.name} on node ${node.name}`;
        if (hasFailed)
          this.events.event(daemonSet, 'Warning', 'FailedDaemonPod', `Found failed ${place}, will try to kill it`);
        else
          this.events.event(
            daemonSet,
            'Normal',
            'SucceededDaemonPod',
            `Found succeeded ${place}, will try to delete it`,
          );
        due.push(pod);
      }
    }
    return { due, wait: waits.length === 0 ? undefined : Math.min(...waits) };
  }

  private statusOf(
    daemonSet: DaemonSet,
    nodes: readonly DaemonNode[],
    hash: string,
    now: Milliseconds,
  ): DaemonSet['status'] {
    const desired = nodes.filter(({ placement }) => placement === 'run');
    const first = desired.flatMap(({ pods }) => pods.slice(0, 1));
    const available = first.filter((pod) => isPodAvailable(pod, daemonSet.spec.minReadySeconds ?? 0, now)).length;
    return {
      ...daemonSet.status,
      observedGeneration: daemonSet.metadata.generation,
      desiredNumberScheduled: desired.length,
      currentNumberScheduled: first.length,
      numberMisscheduled: nodes.filter(
        ({ placement, pods }) => placement !== undefined && placement !== 'run' && pods.length > 0,
      ).length,
      numberReady: first.filter(isPodReady).length,
      updatedNumberScheduled: first.filter((pod) => isUpdated(pod, daemonSet, hash)).length || undefined,
      numberAvailable: available || undefined,
      numberUnavailable: desired.length - available || undefined,
    };
  }
}

/** The sets that have to do something because of the node's present state. A node reports often, and mostly nothing that concerns them. */
function setsConcernedBy(node: Node, informers: Informers): ObjectKey[] {
  const current = informers.for(Node).lister.get(keyOf(node));
  const owners = new Set(new PodsOfNodes(informers).on(node).map((pod) => controllerOf(pod)?.uid));
  return informers
    .for(DaemonSet)
    .lister.list()
    .filter((daemonSet) => {
      const hasPod = owners.has(daemonSet.metadata.uid);
      const placement = placementOn(current ?? node, daemonSet);
      if (current === undefined) return hasPod || placement === 'run';
      // As upstream, a pod that may stay or is not scheduled yet is noticed only by the set's next run.
      return hasPod ? placement === 'leave' || daemonSet.status.numberMisscheduled > 0 : placement === 'run';
    })
    .map(keyOf);
}
