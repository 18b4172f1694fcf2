import {
  type ApiObject,
  Deployment,
  isConflict,
  keyOf,
  labelSelectorMatcher,
  type ObjectKey,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
  ReplicationController,
  StatefulSet,
  semanticEqual,
} from '@orrery/api/objects';
import type { DynamicClient, EventRecorder, Informers, Lister } from '@orrery/client';
import {
  done,
  type Outcome,
  type ReconcileContext,
  Reconciler,
  requeueAfter,
  SelectedPods,
  watch,
} from '@orrery/controller';
import { type Clock, errorMessage, type Milliseconds } from '@orrery/runtime';
import { selectorText } from '../pod-control/selector-text.ts';
import {
  budgetStatus,
  countsPodsOnly,
  type Expectation,
  expectationOf,
  failedStatus,
  pendingDisruptions,
} from './plan-disruption.ts';
import { PodScale } from './pod-scale.ts';

/** How often the `scale` of a controller is read that no informer watches. */
const scaleRecheckInterval: Milliseconds = 30_000;

/** Tells how many pods of each disruption budget may be evicted now. */
@Reconciler({
  for: PodDisruptionBudget,
  watches: [
    watch(Pod, budgetsOfPod),
    watch(Deployment, budgetsOfNamespace),
    watch(ReplicaSet, budgetsOfNamespace),
    watch(StatefulSet, budgetsOfNamespace),
    watch(ReplicationController, budgetsOfNamespace),
  ],
  name: 'disruption-controller',
})
export class DisruptionReconciler {
  private readonly budgets: Lister<PodDisruptionBudget>;
  private readonly pods: SelectedPods;
  private readonly scale: PodScale;

  constructor(
    informers: Informers,
    api: DynamicClient,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
  ) {
    this.budgets = informers.for(PodDisruptionBudget).lister;
    this.pods = new SelectedPods(informers);
    this.scale = new PodScale(informers, api);
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const budget = this.budgets.get(key);
    if (budget === undefined) return done();
    const now = this.clock.now();
    const pods = this.pods.of(key.namespace, budget.spec.selector);
    const { pending, overdue, nextIn } = pendingDisruptions(budget, pods, now);
    const status = await this.statusOf(budget, pods, pending);
    if (!semanticEqual(status, budget.status)) {
      await api.updateStatus(PodDisruptionBudget, { ...budget, status });
      for (const pod of overdue) {
        const message = `Pod was expected by PDB ${key.namespace}/${key.name} to be deleted but it wasn't`;
        this.events.event(pod, 'Warning', 'NotDeleted', message);
      }
    }
    const isWatched = countsPodsOnly(budget) || pods.every((pod) => this.scale.isWatched(pod));
    const delay = isWatched ? nextIn : Math.min(nextIn ?? scaleRecheckInterval, scaleRecheckInterval);
    return delay === undefined ? done() : requeueAfter(delay);
  }

  private async statusOf(
    budget: PodDisruptionBudget,
    pods: readonly Pod[],
    pending: Readonly<Record<string, string>>,
  ): Promise<PodDisruptionBudget['status']> {
    const now = this.clock.now();
    try {
      return budgetStatus(budget, pods, await this.expectation(budget, pods), pending, now);
    } catch (error) {
      if (isConflict(error)) throw error;
      const message = errorMessage(error);
      const text = `Failed to calculate the number of expected pods: ${message}`;
      this.events.event(budget, 'Warning', 'CalculateExpectedPodCountFailed', text);
      return failedStatus(budget, message, now);
    }
  }

  private async expectation(budget: PodDisruptionBudget, pods: readonly Pod[]): Promise<Expectation> {
    if (pods.length === 0) this.events.event(budget, 'Normal', 'NoPods', 'No matching pods found');
    if (countsPodsOnly(budget)) return expectationOf(budget, pods, 0);
    const { total, unmanaged } = await this.scale.of(pods);
    if (unmanaged.length > 0) {
      const selector = selectorText(budget.spec.selector);
      const message = `Pods selected by this PodDisruptionBudget (selector: ${selector}) were found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. To account for these pods please set ".spec.minAvailable" field of the PDB to an integer value.`;
      this.events.event(budget, 'Warning', 'UnmanagedPods', message);
    }
    return expectationOf(budget, pods, total);
  }
}

function budgetsOfPod(pod: Pod, informers: Informers): ObjectKey[] {
  return informers
    .for(PodDisruptionBudget)
    .lister.list(pod.metadata.namespace)
    .filter(({ spec }) => labelSelectorMatcher(spec.selector).matches(pod.metadata.labels))
    .map(keyOf);
}

/** The size of a controller concerns the budgets of its pods: those of its namespace that count relative to it. */
function budgetsOfNamespace({ metadata }: ApiObject, informers: Informers): ObjectKey[] {
  return informers
    .for(PodDisruptionBudget)
    .lister.list(metadata.namespace)
    .filter((budget) => !countsPodsOnly(budget))
    .map(keyOf);
}
