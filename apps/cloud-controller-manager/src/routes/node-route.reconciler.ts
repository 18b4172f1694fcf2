import { deepEqual, Node, type ObjectKey } from '@orrery/api/objects';
import type { EventRecorder, Lister } from '@orrery/client';
import {
  conditionOf,
  done,
  type Outcome,
  type ReconcileContext,
  Reconciler,
  requeueAfter,
  watch,
  withCondition,
} from '@orrery/controller';
import type { Clock, Milliseconds } from '@orrery/runtime';
import type { Cloud, PodRoute } from '../cloud.ts';

const retryDelay: Milliseconds = 5_000;
const routed = {
  type: 'NetworkUnavailable',
  status: 'False',
  reason: 'RouteCreated',
  message: 'RouteController created a route',
};

/** Tells the cloud which node has which range of pods. All routes are one key. */
@Reconciler({ name: 'node-route-controller', watches: [watch(Node, () => [{ namespace: '', name: 'routes' }])] })
export class NodeRouteReconciler {
  private told: readonly PodRoute[] | undefined;
  private isRouting: boolean | undefined;

  constructor(
    private readonly cloud: Cloud,
    private readonly nodes: Lister<Node>,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
  ) {}

  async reconcile(_: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const nodes = this.nodes.list().filter(({ spec }) => spec.podCIDRs?.length);
    const waiting = nodes.filter(({ status }) => conditionOf(status.conditions, routed.type)?.status !== routed.status);
    const routes = nodes.flatMap(routesOf).sort((a, b) => (a.cidr < b.cidr ? -1 : 1));
    try {
      if (!deepEqual(routes, this.told)) this.isRouting = await this.cloud.keepRoutes?.(routes);
      this.told = routes;
    } catch (error) {
      this.told = undefined;
      for (const node of waiting) this.events.event(node, 'Warning', 'FailedToCreateRoute', (error as Error).message);
      return requeueAfter(retryDelay);
    }
    for (const node of this.isRouting ? waiting : []) {
      const conditions = withCondition(node.status.conditions, routed, this.clock.now());
      await api.updateStatus(Node, { ...node, status: { ...node.status, conditions } });
    }
    return done();
  }
}

function routesOf({ metadata: { name }, spec, status: { addresses = [] } }: Node): PodRoute[] {
  return (spec.podCIDRs ?? []).map((cidr) => ({ cidr, node: { name, addresses } }));
}
