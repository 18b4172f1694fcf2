import { keyOf, keyText, Node, type ObjectKey, Pod } from '@orrery/api/objects';
import type { EventRecorder, Informers, Lister } from '@orrery/client';
import {
  conditionOf,
  done,
  type Outcome,
  PodsOfNodes,
  type ReconcileContext,
  Reconciler,
  requeueAfter,
  watch,
} from '@orrery/controller';
import type { Clock, Milliseconds } from '@orrery/runtime';
import { evictPod } from './evict-pod.ts';
import { toleratedTime } from './plan-eviction.ts';

const disruption = {
  reason: 'DeletionByTaintManager',
  message: 'Taint manager: deleting due to NoExecute taint',
};

/** Removes pods from nodes with NoExecute taints that they do not tolerate, or no longer. */
@Reconciler({
  for: Pod,
  predicate: isOnTaintedNode,
  watches: [watch(Node, podsOnTaintedNode)],
  name: 'taint-eviction-controller',
})
export class TaintEvictionReconciler {
  private readonly pods: Lister<Pod>;
  private readonly nodes: Lister<Node>;
  /** As upstream, a toleration counts from when this controller sees the taint, and its end does not move when one tolerated taint replaces another. */
  private readonly pending = new Map<string, { readonly pod: Pod; readonly deadline: Milliseconds }>();

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
  ) {
    this.pods = informers.for(Pod).lister;
    this.nodes = informers.for(Node).lister;
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const pod = this.pods.get(key);
    const id = keyText(key);
    const tolerated = pod && this.toleratedTimeOf(pod);
    const stays = tolerated === Number.POSITIVE_INFINITY;
    if (tolerated === undefined || stays || this.pending.get(id)?.pod.metadata.uid !== pod?.metadata.uid)
      this.cancel(id);
    if (pod === undefined || stays) return done();

    const now = this.clock.monotonic();
    const deadline = this.pending.get(id)?.deadline ?? now + (tolerated ?? 0);
    if (deadline > now) {
      this.pending.set(id, { pod, deadline });
      return requeueAfter(deadline - now);
    }
    this.events.event(pod, 'Normal', 'TaintManagerEviction', `Marking for deletion Pod ${id}`);
    await evictPod(pod, disruption, this.clock.now(), context);
    this.pending.delete(id);
    return done();
  }

  private toleratedTimeOf({ metadata, spec, status }: Pod): Milliseconds | undefined {
    const isEvicted =
      metadata.deletionTimestamp !== undefined && conditionOf(status.conditions, 'DisruptionTarget') !== undefined;
    const node = isEvicted ? undefined : this.nodes.get({ namespace: '', name: spec.nodeName ?? '' });
    return toleratedTime(node?.spec.taints ?? [], spec.tolerations ?? []);
  }

  private cancel(id: string): void {
    const pod = this.pending.get(id)?.pod;
    this.pending.delete(id);
    if (pod) this.events.event(pod, 'Normal', 'TaintManagerEviction', `Cancelling deletion of Pod ${id}`);
  }
}

function podsOnTaintedNode(node: Node, informers: Informers): ObjectKey[] {
  return hasNoExecuteTaint(node) ? new PodsOfNodes(informers).on(node).map(keyOf) : [];
}

function isOnTaintedNode({ spec }: Pod, informers: Informers): boolean {
  return hasNoExecuteTaint(informers.for(Node).lister.get({ namespace: '', name: spec.nodeName ?? '' }));
}

function hasNoExecuteTaint(node: Node | undefined): boolean {
  return node?.spec.taints?.some(({ effect }) => effect === 'NoExecute') === true;
}
