import { Node, type ObjectKey } from '@orrery/api/objects';
import type { Informer, Informers } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler } from '@orrery/controller';
import { ttlAnnotation, ttlSeconds } from './plan-ttl.ts';

/**
 * Tells kubelets how long they may keep Secrets and ConfigMaps before they ask again: the more nodes, the longer. Nodes get a new time with their next
 * sign of life.
 */
@Reconciler({ for: Node, name: 'ttl-controller' })
export class TtlReconciler {
  private readonly nodes: Informer<Node>;
  private nodeCount = 0;
  private seconds: number | undefined;

  constructor(informers: Informers) {
    this.nodes = informers.for(Node);
  }

  start(_enqueue: unknown, signal: AbortSignal): void {
    const counting = this.nodes.onChange(({ previous, current }) => {
      this.nodeCount += Number(current !== undefined) - Number(previous !== undefined);
    });
    signal.addEventListener('abort', () => void counting.stop());
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const node = this.nodes.lister.get(key);
    if (node === undefined) return done();
    const told = node.metadata.annotations?.[ttlAnnotation];
    this.seconds = ttlSeconds(this.nodeCount, this.seconds ?? (told === undefined ? undefined : Number(told)));
    const wanted = String(this.seconds);
    if (told === wanted) return done();
    await api.patch(Node, key, { type: 'merge', body: { metadata: { annotations: { [ttlAnnotation]: wanted } } } });
    return done();
  }
}
