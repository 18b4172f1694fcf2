import {
  isServicePod,
  type KubernetesRelease,
  Lease,
  Node,
  type ObjectKey,
  Pod,
  semanticEqual,
} from '@orrery/api/objects';
import type { EventRecorder, Informers, Lister } from '@orrery/client';
import {
  conditionOf,
  done,
  isConditionTrue,
  isPodReady,
  isPodTerminal,
  type Outcome,
  PodsOfNodes,
  type ReconcileContext,
  Reconciler,
  requeueAfter,
  watch,
} from '@orrery/controller';
import { type Clock, formatTime, type Milliseconds } from '@orrery/runtime';
import { MetricsRegistry, type Series, type Value } from '@orrery/service';
import {
  desiredTaints,
  gracePeriod,
  notReadyTaint,
  silentConditions,
  startupGracePeriod,
  unreachableTaint,
} from './plan-node.ts';

const evictingTaints = new Set([notReadyTaint, unreachableTaint]);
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
  private readonly evictions: Series<Value>;
  private readonly heard = new Map<string, Heard>();

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
    private readonly release: KubernetesRelease,
    registry = new MetricsRegistry(),
  ) {
    this.evictions = registry.counter({
      name: 'node_collector_evictions_total',
      help: 'Number of Node evictions that happened since current instance of NodeController started.',
      labels: ['zone'],
    });
    this.nodes = informers.for(Node).lister;
    this.leases = informers.for(Lease).lister;
    this.pods = new PodsOfNodes(informers);
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const node = this.nodes.get(key);
    if (node === undefined) {
      this.heard.delete(key.name);
      return done();
    }
    const wait = this.listen(node);
    const checksLease = wait === 0 && this.release.has('NodeControllerLeaseCircuitBreaker');
    if (checksLease && (await this.hasRenewedLease(node, context))) return requeueAfter(gracePeriod);
    const now = this.clock.now();
    const current = wait > 0 ? node : await this.markSilent(node, now, context);
    if (context.signal.aborted) return done();

    const taints = desiredTaints(current, now);
    if (!semanticEqual(taints, current.spec.taints ?? [])) {
      const { resourceVersion } = current.metadata;
      const body = { metadata: { resourceVersion }, spec: { taints: taints.length > 0 ? taints : null } };
      await context.api.patch(Node, key, { type: 'merge', body });
      if (isEvicted(taints) && !isEvicted(current.spec.taints)) this.evictions.of(zoneOf(node)).add();
    }
    if (!isConditionTrue(current.status.conditions, 'Ready')) await this.markPodsNotReady(current, context);
    return wait > 0 ? requeueAfter(wait) : done();
  }

  /** Time until the node counts as silent; 0 when it does. */
  private listen(node: Node): Milliseconds {
    const lease = this.leases.get({ namespace: leaseNamespace, name: node.metadata.name });
    const ready = conditionOf(node.status.conditions, 'Ready');
    const heartbeat = ready?.reason === 'NodeStatusUnknown' ? '' : (ready?.lastHeartbeatTime ?? '');
    const sign = `${lease?.spec.renewTime ?? ''} ${heartbeat}`;
    const now = this.clock.monotonic();
    const before = this.heard.get(node.metadata.name);
    if (before === undefined) this.registered(node);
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

  private registered(node: Node): void {
    const { name } = node.metadata;
    this.events.event(node, 'Normal', 'RegisteredNode', `Node ${name} event: Registered Node ${name} in Controller`);
  }

  private async markSilent(node: Node, now: Milliseconds, { api }: ReconcileContext): Promise<Node> {
    const conditions = silentConditions(node, now);
    if (semanticEqual(conditions, node.status.conditions)) return node;
    const { name } = node.metadata;
    this.events.event(node, 'Normal', 'NodeNotReady', `Node ${name} status is now: NodeNotReady`);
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

/** A suspended host has stopped the kubelet along with the controller. The node gets as long as the controller was late, up to a grace period. */
function afterSuspension(heard: Heard, grace: Milliseconds, now: Milliseconds): Heard {
  const lateness = now - heard.at - grace;
  if (lateness < 0 || heard.wasOverdue) return heard;
  return { ...heard, wasOverdue: true, at: lateness > latenessMax ? Math.min(now, now - grace + lateness) : heard.at };
}

/** Its pods have to go, because it does not work. */
function isEvicted(taints: Node['spec']['taints'] = []): boolean {
  return taints.some(({ key, effect }) => effect === 'NoExecute' && evictingTaints.has(key));
}

/** As upstream writes region and zone into one label. */
function zoneOf({ metadata: { labels = {} } }: Node): string {
  const [region = '', zone = ''] = [labels['topology.kubernetes.io/region'], labels['topology.kubernetes.io/zone']];
  return region === '' && zone === '' ? '' : `${region}:\0:${zone}`;
}

function nodeOfLease({ namespace, name }: Lease['metadata']): ObjectKey[] {
  return namespace === leaseNamespace ? [{ namespace: '', name }] : [];
}
