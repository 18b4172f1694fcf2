import type { Node } from '@orrery/api/objects';
import type { Lister } from '@orrery/client';
import { conditionOf, done, type Outcome, type ReconcileContext, requeueAfter } from '@orrery/controller';
import type { Clock, Milliseconds } from '@orrery/runtime';
import type { MetricsRegistry, Series, Value } from '@orrery/service';
import { EvictionLimiter } from './eviction-limiter.ts';
import { patchTaints } from './patch-taints.ts';
import { desiredTaints, hasFailed, isEvicted } from './plan-node.ts';
import { countsForZoneHealth, evictionInterval, isFullOutage, zoneOf } from './zone-health.ts';

/** Nodes that fail within this time are judged together. Upstream's polling takes up to five seconds. */
const gatheringTime: Milliseconds = 4_000;

/** Decides which failed nodes have a NoExecute taint: one after another in each zone, and none in a full outage. */
export class ZoneEvictions {
  private readonly evictions: Series<Value>;
  private readonly limiters = new Map<string, EvictionLimiter>();
  private readonly failed = new Set<string>();
  private dueAt: Milliseconds | undefined;

  constructor(
    private readonly nodes: Lister<Node>,
    private readonly clock: Clock,
    registry: MetricsRegistry,
  ) {
    this.evictions = registry.counter({
      name: 'node_collector_evictions_total',
      help: 'Number of Node evictions that happened since current instance of NodeController started.',
      labels: ['zone'],
    });
  }

  /** True if `reconcile` has to run, which it never has to in a healthy cluster. */
  note(previous: Node | undefined, current: Node | undefined): boolean {
    if (previous && current && stateOf(previous) === stateOf(current)) return false;
    const hadFailed = previous !== undefined && this.failed.delete(previous.metadata.name);
    if (current && hasFailed(current)) this.failed.add(current.metadata.name);
    if (!hadFailed && this.failed.size === 0) return false;
    this.dueAt ??= this.clock.monotonic() + gatheringTime;
    return true;
  }

  async reconcile(context: ReconcileContext): Promise<Outcome> {
    const now = this.clock.monotonic();
    if (this.dueAt !== undefined && this.dueAt > now) return requeueAfter(this.dueAt - now);
    this.dueAt = undefined;
    const nodes = this.nodes.list();
    const isOutage = isFullOutage(nodes);
    const zones = Map.groupBy(nodes, zoneOf);
    for (const zone of this.limiters.keys()) if (!zones.has(zone)) this.limiters.delete(zone);
    let delay = Number.POSITIVE_INFINITY;
    for (const [zone, members] of zones) {
      const limiter = this.limiters.getOrInsertComputed(zone, () => new EvictionLimiter());
      limiter.setInterval(isOutage ? Number.POSITIVE_INFINITY : evictionInterval(members), now);
      delay = Math.min(delay, await this.evictNext(members, limiter, context));
    }
    if (isOutage) for (const node of nodes.filter(isEvicted)) await this.setEvicted(node, false, context);
    return Number.isFinite(delay) ? requeueAfter(delay) : done();
  }

  /** Returns the time until the zone's next node is due. */
  private async evictNext(
    zone: readonly Node[],
    limiter: EvictionLimiter,
    context: ReconcileContext,
  ): Promise<Milliseconds> {
    const next = zone.find((node) => hasFailed(node) && !isEvicted(node));
    if (next === undefined) return Number.POSITIVE_INFINITY;
    if (limiter.delay(this.clock.monotonic()) === 0) {
      await this.setEvicted(next, true, context);
      limiter.take(this.clock.monotonic());
      this.evictions.of(zoneOf(next)).add();
    }
    return limiter.delay(this.clock.monotonic());
  }

  private async setEvicted(node: Node, evicts: boolean, { api, signal }: ReconcileContext): Promise<void> {
    if (!signal.aborted) await patchTaints(api, node, desiredTaints(node, this.clock.now(), evicts));
  }
}

/** All that the decision depends on. */
function stateOf(node: Node): string {
  const ready = conditionOf(node.status.conditions, 'Ready')?.status;
  return [zoneOf(node), countsForZoneHealth(node), isEvicted(node), ready].join();
}
