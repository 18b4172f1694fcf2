import { keyOf, Node, type ObjectKey, Pod } from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import {
  done,
  isConditionTrue,
  isPodTerminal,
  type Outcome,
  PodsOfNodes,
  type ReconcileContext,
  Reconciler,
  requeueAfter,
  watch,
  withCondition,
} from '@orrery/controller';
import type { Clock, Milliseconds } from '@orrery/runtime';

/** A node has to be missing for this long before its pods go: it may only just have registered. */
const quarantine: Milliseconds = 40_000;
const terminatedIndex = 'ended';

/** Removes pods that nobody will ever finish: on nodes that are gone or out of service, deleted before they had a node, or ended long ago. */
@Reconciler({
  for: Pod,
  predicate: mayBeGarbage,
  watches: [watch(Node, podsOnNode)],
  name: 'pod-garbage-collector-controller',
})
export class PodGarbageCollectorReconciler {
  private readonly pods: Lister<Pod>;
  private readonly nodes: Lister<Node>;
  private readonly missingSince = new Map<string, Milliseconds>();

  constructor(
    informers: Informers,
    private readonly clock: Clock,
    /** So many ended pods are kept, upstream's default; 0 or less: all. */
    private readonly terminatedMax = 12_500,
  ) {
    this.pods = informers.for(Pod, { indexes: { [terminatedIndex]: endedPod } }).lister;
    this.nodes = informers.for(Node).lister;
    informers.for(Node).onChange(({ current }) => current && this.missingSince.delete(current.metadata.name));
  }

  async reconcile(key: ObjectKey, { api, signal }: ReconcileContext): Promise<Outcome> {
    const pod = this.pods.get(key);
    if (pod === undefined) return done();
    const nodeName = pod.spec.nodeName ?? '';
    const isDeleted = pod.metadata.deletionTimestamp !== undefined;
    if (isDeleted && (nodeName === '' || isOutOfService(this.nodes.get({ namespace: '', name: nodeName })))) {
      // Whoever counts the pod waits for its end, and no kubelet will tell it.
      if (!isPodTerminal(pod)) await markFailed(pod, api, {});
      await deleteNow(pod, api);
      return done();
    }
    if (isPodTerminal(pod) && !isDeleted) await this.deleteOldest(api);
    if (signal.aborted || nodeName === '') return done();

    const wait = this.missingFor(nodeName);
    if (wait === undefined) return done();
    if (wait > 0) return requeueAfter(wait);
    if ((await api.get(Node, { namespace: '', name: nodeName })) !== undefined) return done();
    await this.markDisrupted(pod, api);
    await deleteNow(pod, api);
    return done();
  }

  /** Time until a missing node counts as gone; `undefined` where the node exists. */
  private missingFor(nodeName: string): Milliseconds | undefined {
    if (this.nodes.get({ namespace: '', name: nodeName }) !== undefined) return undefined;
    const now = this.clock.monotonic();
    const since = this.missingSince.getOrInsert(nodeName, now);
    return Math.max(0, since + quarantine - now);
  }

  private async deleteOldest(api: ReconcileContext['api']): Promise<void> {
    const ended = this.pods.byIndex(terminatedIndex, '');
    if (this.terminatedMax <= 0 || ended.length <= this.terminatedMax) return;
    for (const pod of ended.sort(firstToGo).slice(0, -this.terminatedMax)) await deleteNow(pod, api);
  }

  private async markDisrupted(pod: Pod, api: ReconcileContext['api']): Promise<void> {
    if (isPodTerminal(pod)) return;
    const condition = {
      type: 'DisruptionTarget',
      status: 'True',
      observedGeneration: pod.metadata.generation,
      reason: 'DeletionByPodGC',
      message: 'PodGC: node no longer exists',
    };
    await markFailed(pod, api, { conditions: withCondition(pod.status.conditions, condition, this.clock.now()) });
  }
}

/** Evicted pods, then the oldest. The order is total, so that runs at the same time choose the same pods and no more go than have to. */
function firstToGo(a: Pod, b: Pod): number {
  const isEvicted = ({ status }: Pod) => Number(status.phase === 'Failed' && status.reason === 'Evicted');
  const by = (field: 'creationTimestamp' | 'name' | 'uid') =>
    Number(a.metadata[field] > b.metadata[field]) - Number(a.metadata[field] < b.metadata[field]);
  return isEvicted(b) - isEvicted(a) || by('creationTimestamp') || by('name') || by('uid');
}

async function markFailed(pod: Pod, api: ReconcileContext['api'], more: object): Promise<void> {
  const body = {
    metadata: { uid: pod.metadata.uid },
    status: { phase: 'Failed', observedGeneration: pod.metadata.generation, ...more },
  };
  await api.patch(Pod, keyOf(pod), { type: 'strategic', body }, { subresource: 'status' });
}

function deleteNow(pod: Pod, api: ReconcileContext['api']): Promise<void> {
  return api.delete(Pod, keyOf(pod), { gracePeriodSeconds: 0, preconditions: { uid: pod.metadata.uid } });
}

function mayBeGarbage(pod: Pod, informers: Informers): boolean {
  const name = pod.spec.nodeName;
  if (pod.metadata.deletionTimestamp !== undefined || isPodTerminal(pod)) return true;
  return !!name && informers.for(Node).lister.get({ namespace: '', name }) === undefined;
}

function podsOnNode(node: Node, informers: Informers): ObjectKey[] {
  if (informers.for(Node).lister.get(keyOf(node)) !== undefined && !isOutOfService(node)) return [];
  return new PodsOfNodes(informers).on(node).map(keyOf);
}

/** An administrator has declared that the node is switched off, so its pods may be replaced without its word. */
function isOutOfService(node: Node | undefined): boolean {
  const isDeclared = node?.spec.taints?.some(({ key }) => key === 'node.kubernetes.io/out-of-service') ?? false;
  return isDeclared && !isConditionTrue(node?.status.conditions, 'Ready');
}

function endedPod(pod: Pod): string[] {
  return isPodTerminal(pod) ? [''] : [];
}
