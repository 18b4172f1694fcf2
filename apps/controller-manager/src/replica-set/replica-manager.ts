import {
  type ApiObject,
  type ObjectKey,
  Pod,
  type ReplicaSet,
  type ResourceType,
  semanticEqual,
} from '@orrery/api/objects';
import { controllerOf, type EventRecorder, type Informer, type Informers, type Lister } from '@orrery/client';
import {
  done,
  nextAvailabilityIn,
  type Outcome,
  OwnedObjects,
  type ReconcileContext,
  requeueAfterShortest,
} from '@orrery/controller';
import type { Clock } from '@orrery/runtime';
import { ManagePodsError, PodControl, type PodFailure, podFromTemplate } from '../pod-control/pod-control.ts';
import { RefusedPods } from '../pod-control/refused-pods.ts';
import { planReplicaSet, type ReplicaSetPlan } from './plan-replica-set.ts';
import { countReplicas, type ReplicaCounts, replicaSetStatus } from './replica-set-status.ts';
import { ReplicaTally } from './replica-tally.ts';

/** How objects of one kind are read as ReplicaSets, and their status is written back. */
export interface ReplicatedKind<Owner extends ApiObject> {
  readonly type: ResourceType<Owner>;
  asReplicaSet(owner: Owner): ReplicaSet;
  withStatus(owner: Owner, status: ReplicaSet['status']): Owner;
}

/** Keeps `spec.replicas` pods per owner: the work that ReplicaSets and ReplicationControllers share. */
export class ReplicaManager<Owner extends ApiObject> {
  private readonly owners: Lister<Owner>;
  private readonly pods: Informer<Pod>;
  private tally: ReplicaTally | undefined;
  private readonly ownPods: OwnedObjects<Pod>;
  private readonly podControl: PodControl;
  private readonly refused: RefusedPods;

  constructor(
    private readonly kind: ReplicatedKind<Owner>,
    informers: Informers,
    events: EventRecorder,
    private readonly clock: Clock,
  ) {
    this.owners = informers.for(kind.type).lister;
    this.pods = informers.for(Pod);
    this.ownPods = new OwnedObjects(informers, Pod, kind.type);
    this.podControl = new PodControl(events);
    this.refused = new RefusedPods(clock);
  }

  /** Counts pods until `signal` aborts. */
  start(_enqueue: unknown, signal: AbortSignal): void {
    const tally = new ReplicaTally();
    const counting = this.pods.onChange(({ previous, current }) => tally.change(previous, current));
    signal.addEventListener('abort', () => void counting.stop());
    this.tally = tally;
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const owner = this.owners.get(key);
    if (owner === undefined) {
      this.refused.forget(key);
      return done();
    }
    const replicaSet = this.kind.asReplicaSet(owner);
    const counts = this.tally?.countsOf(replicaSet);
    if (
      counts?.active === (replicaSet.spec.replicas ?? 1) &&
      !this.ownPods.mayAdopt(replicaSet, replicaSet.spec.selector)
    ) {
      await this.writeStatus(owner, replicaSet, counts, undefined, context);
      return done();
    }
    const owned = await this.ownPods.claim(context.api, replicaSet, replicaSet.spec.selector);
    if (context.signal.aborted) return done();

    const plan = planReplicaSet(replicaSet, owned, () => this.relatedPods(replicaSet), this.clock.now());
    const pause = plan.step === 'create' ? this.refused.pauseFor(replicaSet, owned) : 0;
    const failure = pause > 0 ? undefined : await this.applyPlan(replicaSet, plan, context);
    if (context.signal.aborted) return done();

    await this.writeStatus(owner, replicaSet, countReplicas(replicaSet, owned, this.clock.now()), failure, context);
    if (failure !== undefined) throw new ManagePodsError(failure);
    const availableIn = nextAvailabilityIn(replicaSet.spec.minReadySeconds, owned, this.clock.now());
    return requeueAfterShortest([pause || undefined, availableIn]);
  }

  /** Pods of all owners with the same owner above them: they share the application's spread over nodes. */
  private relatedPods(replicaSet: ReplicaSet): Pod[] {
    const above = controllerOf(replicaSet);
    if (above === undefined) return this.pods.lister.ownedBy(replicaSet);
    return this.owners
      .list(replicaSet.metadata.namespace)
      .filter((sibling) => controllerOf(sibling)?.uid === above.uid)
      .flatMap((sibling) => this.pods.lister.ownedBy(sibling));
  }

  private async applyPlan(
    replicaSet: ReplicaSet,
    plan: ReplicaSetPlan,
    context: ReconcileContext,
  ): Promise<PodFailure | undefined> {
    switch (plan.step) {
      case 'none':
        return undefined;
      case 'create': {
        const draft = podFromTemplate(replicaSet, replicaSet.spec.template);
        const drafts = Array.from({ length: plan.count }, () => draft);
        return (await this.podControl.create(replicaSet, drafts, context)).failure;
      }
      case 'delete':
        return (await this.podControl.delete(replicaSet, plan.pods, context)).failure;
      default:
        return plan satisfies never;
    }
  }

  private async writeStatus(
    owner: Owner,
    replicaSet: ReplicaSet,
    counts: ReplicaCounts,
    failure: PodFailure | undefined,
    { api }: ReconcileContext,
  ): Promise<void> {
    const changed = this.kind.withStatus(owner, replicaSetStatus(replicaSet, counts, failure, this.clock.now()));
    if (!semanticEqual(changed, owner)) await api.updateStatus(this.kind.type, changed);
  }
}
