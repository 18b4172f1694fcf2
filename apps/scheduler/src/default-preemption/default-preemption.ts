import { isNotFound, isStaleWrite, type KubernetesRelease, keyOf, Pod, PodDisruptionBudget } from '@orrery/api/objects';
import { formatTime } from '@orrery/runtime';
import type { PodInfo } from '../cluster-cache/node-info.ts';
import type { FailedAttempt, Plugin, PluginContext, PostFilterResult, Victims } from '../framework/plugin.ts';
import { schedulingFor } from '../framework/scheduling-cause.ts';
import { bestVictims } from './best-victims.ts';
import { DisruptionBudgets } from './disruption-budgets.ts';
import { planPreemption } from './plan-preemption.ts';

export interface DefaultPreemptionArgs {
  /** Percent of the nodes in question among which one is chosen. Default 10. */
  readonly minCandidateNodesPercentage?: number;
  /** But not fewer than this. Default 100. */
  readonly minCandidateNodesAbsolute?: number;
}

/** Makes room for a pod by evicting pods of lower priority: as few and as unimportant as possible, and rather none that a disruption budget protects. */
export class DefaultPreemption implements Plugin {
  readonly name = 'DefaultPreemption';
  readonly weight = 0;
  /** The plugins that have turned the pod down know what helps it. */
  readonly wakeOn = [];
  private readonly budgets;

  constructor(
    private readonly context: PluginContext,
    private readonly release: KubernetesRelease,
  ) {
    this.budgets = context.informers.for(PodDisruptionBudget).lister;
  }

  postFilter(pod: PodInfo, attempt: FailedAttempt): PostFilterResult | Promise<PostFilterResult> {
    const budgets = new DisruptionBudgets(
      this.budgets.list(),
      this.release.has('preemptionHonoursEmptyBudgetSelectors'),
    );
    const plan = planPreemption(pod, attempt, budgets, (nodeCount) => this.limits(nodeCount));
    if (plan.kind === 'not eligible') return { message: `preemption: ${plan.message}`, victims: 0 };
    if (plan.kind === 'no candidates') return { message: `preemption: ${plan.message}`, nominatedNode: '', victims: 0 };
    if (!attempt.reviewVictims) return this.choose(pod, attempt, plan.candidates);
    return attempt.reviewVictims(plan.candidates).then((candidates) => this.choose(pod, attempt, candidates));
  }

  private choose({ pod }: PodInfo, attempt: FailedAttempt, candidates: readonly Victims[]): PostFilterResult {
    const best = bestVictims(candidates);
    if (best === undefined) return { message: 'preemption: no candidate node for preemption', victims: 0 };
    return {
      nominatedNode: best.node,
      victims: best.pods.length,
      makeRoom: (signal) => this.evict(pod, attempt, best, signal),
    };
  }

  private limits(nodeCount: number): { candidatesMax: number; offset: number } {
    const args = this.context.args as DefaultPreemptionArgs;
    const share = Math.floor((nodeCount * (args.minCandidateNodesPercentage ?? 10)) / 100);
    const candidatesMax = Math.min(nodeCount, Math.max(share, args.minCandidateNodesAbsolute ?? 100));
    return { candidatesMax, offset: this.context.host.random.integer(nodeCount) };
  }

  private async evict(pod: Pod, attempt: FailedAttempt, { node, pods }: Victims, signal: AbortSignal): Promise<void> {
    const staying = pods.filter(({ pod: victim }) => !victim.metadata.deletionTimestamp);
    const message = `Preempted by pod ${pod.metadata.uid} on node ${node}`;
    const tell = (victim: Pod, text: string): void => this.context.events.event(victim, 'Normal', 'Preempted', text);
    await Promise.all(
      staying.map(async (victim) => {
        if (attempt.withdraw?.(victim)) tell(victim.pod, `${message} (in kube-scheduler memory).`);
        else if (await this.evictOne(victim.pod, pod, signal)) tell(victim.pod, message);
      }),
    );
  }

  /** Answers whether the victim was there. */
  private async evictOne(victim: Pod, preemptor: Pod, signal: AbortSignal): Promise<boolean> {
    signal.throwIfAborted();
    const { host } = this.context;
    const api = schedulingFor(this.context.api, preemptor);
    const condition = {
      type: 'DisruptionTarget',
      status: 'True',
      reason: 'PreemptionByScheduler',
      message: `${preemptor.spec.schedulerName}: preempting to accommodate a higher priority pod`,
      lastTransitionTime: formatTime(host.clock.now()),
      ...(victim.metadata.generation && { observedGeneration: victim.metadata.generation }),
    };
    try {
      const body = { metadata: { uid: victim.metadata.uid }, status: { conditions: [condition] } };
      await api.patch(Pod, keyOf(victim), { type: 'strategic', body }, { subresource: 'status' });
      signal.throwIfAborted();
      await api.delete(Pod, keyOf(victim), { preconditions: { uid: victim.metadata.uid } });
    } catch (error) {
      // Another pod of its name has taken its place, or none.
      if (isNotFound(error) || isStaleWrite(error)) return false;
      throw error;
    }
    return true;
  }
}
