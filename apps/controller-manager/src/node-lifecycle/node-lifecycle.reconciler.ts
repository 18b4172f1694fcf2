import {
  isReady,
  isServicePod,
  type KubernetesRelease,
  Lease,
  Node,
  type ObjectKey,
  Pod,
  semanticEqual,
} from '@orrery/api/objects';
import type { EventRecorder, Informer, Informers, Lister } from '@orrery/client';
import {
  conditionOf,
  done,
  isPodReady,
  isPodTerminal,
  type Outcome,
  PodsOfNodes,
  type ReconcileContext,
  Reconciler,
  recheckAfter,
  requeueAfter,
  watch,
} from '@orrery/controller';
import { type Clock, formatTime, type Milliseconds } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import { patchTaints } from './patch-taints.ts';
import { desiredTaints, gracePeriod, outdatedLabels, silentConditions, startupGracePeriod } from './plan-node.ts';
import { ZoneEvictions } from './zone-evictions.ts';

/** The work that concerns all nodes. No node has a namespace. */
const zonesKey: ObjectKey = { namespace: 'cluster', name: 'zones' };
const leaseNamespace = 'kube-node-lease';
/** A controller that notices the end of a grace period later than this has not been running itself. */
const latenessMax: Milliseconds = 1_000;

/** When a sign of life was last seen here; the node's own clock does not matter. */
interface Heard {
  readonly sign: string;
  readonly at: Milliseconds;
  /** The grace period has ended once, and is not extended again. */
  readonly wasOverdue?: boolean;
  /** The `renewTime` that the API server had while the cache was behind. */
  readonly liveRenewTime?: string;
}

/** Notices nodes that fall silent, and marks nodes with the taints that follow from their conditions. */
@Reconciler({
  for: Node,
  watches: [watch(Lease, ({ metadata }) => nodeOfLease(metadata))],
  name: 'node-lifecycle-controller',
})
export class NodeLifecycleReconciler {
  private readonly nodes: Lister<Node>;
  private readonly leases: Lister<Lease>;
  private readonly pods: PodsOfNodes;
  private readonly zones: ZoneEvictions;
  private readonly heard = new Map<string, Heard>();
  private readonly registered = new Map<string, Node>();
  /** Nodes whose pods have yet to be marked. A kubelet that reports NotReady still speaks for its pods. */
  private readonly newlySilent = new Set<string>();
  private readonly nodeInformer: Informer<Node>;

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
    private readonly release: KubernetesRelease,
    registry = new MetricsRegistry(),
  ) {
    this.nodeInformer = informers.for(Node);
    this.nodes = this.nodeInformer.lister;
    this.leases = informers.for(Lease).lister;
    this.pods = new PodsOfNodes(informers);
    this.zones = new ZoneEvictions(this.nodes, clock, registry);
  }

  start(enqueue: (key: ObjectKey) => void, signal: AbortSignal): void {
    const subscription = this.nodeInformer.onChange(({ previous, current }) => {
      if (this.zones.note(previous, current)) enqueue(zonesKey);
    });
    signal.addEventListener('abort', () => void subscription.stop(), { once: true });
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    if (key.namespace === zonesKey.namespace) return this.zones.reconcile(context);
    const node = this.nodes.get(key);
    if (node === undefined) {
      this.forget(key.name);
      return done();
    }
    this.register(node);
    const wait = this.listen(node);
    const checksLease = wait === 0 && this.release.has('NodeControllerLeaseCircuitBreaker');
    if (checksLease && (await this.hasRenewedLease(node, context))) return requeueAfter(gracePeriod);
    const now = this.clock.now();
    const current = wait > 0 ? node : await this.markSilent(node, now, context);
    if (context.signal.aborted) return done();

    const taints = desiredTaints(current, now);
    if (!semanticEqual(taints, current.spec.taints ?? [])) await patchTaints(context.api, current, taints);
    const labels = outdatedLabels(current);
    if (labels.length > 0)
      await context.api.patch(Node, key, { type: 'merge', body: { metadata: { labels: Object.fromEntries(labels) } } });
    if (this.newlySilent.has(key.name) && isUnreachable(current)) await this.markPodsNotReady(current, context);
    this.newlySilent.delete(key.name);
    // An advance skips nothing until a grace period has passed without a change, and then skips this node's heartbeats too.
    return wait > 0 ? recheckAfter(wait) : done();
  }

  /** Time until the node counts as silent; 0 when it does. */
  private listen(node: Node): Milliseconds {
    const lease = this.leases.get({ namespace: leaseNamespace, name: node.metadata.name });
    const ready = conditionOf(node.status.conditions, 'Ready');
    const heartbeat = ready?.reason === 'NodeStatusUnknown' ? '' : (ready?.lastHeartbeatTime ?? '');
    const sign = `${lease?.spec.renewTime ?? ''} ${heartbeat}`;
    const now = this.clock.monotonic();
    const before = this.heard.get(node.metadata.name);
    const isNews = before === undefined || (before.sign !== sign && sign.trim() !== '');
    const grace = ready === undefined ? startupGracePeriod : gracePeriod;
    const heard = isNews ? { sign, at: now } : afterSuspension(before, grace, now);
    this.heard.set(node.metadata.name, heard);
    return Math.max(0, heard.at + grace - now);
  }

  /** Reads past the cache, whose lag must not get a healthy node's pods evicted. */
  private async hasRenewedLease({ metadata: { name }, status }: Node, { api }: ReconcileContext): Promise<boolean> {
    const heard = this.heard.get(name);
    if (heard === undefined || conditionOf(status.conditions, 'Ready')?.status === 'Unknown') return false;
    const key = { namespace: leaseNamespace, name };
    const known = heard.liveRenewTime ?? this.leases.get(key)?.spec.renewTime;
    const liveRenewTime = (await api.get(Lease, key))?.spec.renewTime;
    if (liveRenewTime === undefined || liveRenewTime === known) return false;
    this.heard.set(name, { ...heard, at: this.clock.monotonic(), liveRenewTime });
    return true;
  }

  private register(node: Node): void {
    const { name } = node.metadata;
    const isKnown = this.registered.has(name);
    this.registered.set(name, node);
    if (isKnown) return;
    // The previous leader may have stopped before it had marked all pods.
    if (isUnreachable(node)) this.newlySilent.add(name);
    this.events.event(node, 'Normal', 'RegisteredNode', `Node ${name} event: Registered Node ${name} in Controller`);
  }

  private forget(name: string): void {
    const node = this.registered.get(name);
    if (node)
      this.events.event(node, 'Normal', 'RemovingNode', `Node ${name} event: Removing Node ${name} from Controller`);
    for (const known of [this.registered, this.heard, this.newlySilent]) known.delete(name);
  }

  private async markSilent(node: Node, now: Milliseconds, { api }: ReconcileContext): Promise<Node> {
    const conditions = silentConditions(node, now);
    if (semanticEqual(conditions, node.status.conditions)) return node;
    const { name } = node.metadata;
    if (isReady(node)) {
      this.events.event(node, 'Normal', 'NodeNotReady', `Node ${name} status is now: NodeNotReady`);
      this.newlySilent.add(name);
    }
    return api.updateStatus(Node, { ...node, status: { ...node.status, conditions } });
  }

  /** Services send nothing to pods on a node that is not ready. Orrery's own services do not depend on the node. */
  private async markPodsNotReady(node: Node, { api, signal }: ReconcileContext): Promise<void> {
    for (const pod of this.pods.on(node)) {
      if (signal.aborted || !isPodReady(pod) || isPodTerminal(pod) || isServicePod(pod)) continue;
      const lastTransitionTime = formatTime(this.clock.now());
      const conditions = (pod.status.conditions ?? []).map((condition) =>
        condition.type === 'Ready' ? { ...condition, status: 'False', lastTransitionTime } : condition,
      );
      await api.updateStatus(Pod, { ...pod, status: { ...pod.status, conditions } });
      this.events.event(pod, 'Warning', 'NodeNotReady', 'Node is not ready');
    }
  }
}

/** A suspended host, or an advance that skips heartbeats, has stopped the kubelet along with the controller. The node gets as long as the controller was late, up to a grace period. */
function afterSuspension(heard: Heard, grace: Milliseconds, now: Milliseconds): Heard {
  const lateness = now - heard.at - grace;
  if (lateness < 0 || heard.wasOverdue) return heard;
  return { ...heard, wasOverdue: true, at: lateness > latenessMax ? Math.min(now, now - grace + lateness) : heard.at };
}

function isUnreachable({ status }: Node): boolean {
  return conditionOf(status.conditions, 'Ready')?.status === 'Unknown';
}

function nodeOfLease({ namespace, name }: Lease['metadata']): ObjectKey[] {
  return namespace === leaseNamespace ? [{ namespace: '', name }] : [];
}
