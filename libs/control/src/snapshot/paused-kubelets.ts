import type { statev1 } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';
import type { ControlledCluster, ControlledUnit } from '../cluster/controlled-cluster.ts';
import { type Order, sendOrder } from '../cluster/send-order.ts';
import { type NodeChange, noChange, nodePrefix } from './node-changes.ts';
import type { RestorePlan } from './plan-restore.ts';

/** A kubelet that takes longer is restarted. */
const orderTimeoutMs: Milliseconds = 10_000;

/** The kubelets that keep running during a restore, and ignore their pods meanwhile. */
export class PausedKubelets {
  private readonly paused = new Map<string, { readonly one: ControlledUnit; readonly change: NodeChange }>();
  /** Of the restore's last write to each key. */
  private readonly revisions = new Map<string, number>();
  private servicesRevision = 0;

  constructor(private readonly cluster: ControlledCluster) {}

  get units(): ControlledUnit[] {
    return [...this.paused.values()].map(({ one }) => one);
  }

  /** False where the unit has to be stopped instead. Until `forget` it counts as paused even then: its response may have been lost. */
  async pause(one: ControlledUnit, { nodes, volumeNamespaces }: RestorePlan): Promise<boolean> {
    const change = one.service === 'kubelet' ? (nodes.get(one.instance) ?? noChange()) : undefined;
    if (change === undefined || change.needsRestart) return false;
    this.paused.set(one.unit, { one, change });
    const value = { podUids: [...change.podUids], namespaces: [...volumeNamespaces] };
    return this.order(one, { $case: 'beginRestore', value });
  }

  noteWrites(objects: readonly statev1.StoredObject[], revisions: readonly number[]): void {
    if (this.paused.size === 0) return;
    for (const [at, { key }] of objects.entries()) {
      const revision = revisions[at] ?? 0;
      this.revisions.set(key, revision);
      if (key.startsWith('/registry/core/services/')) this.servicesRevision = Math.max(this.servicesRevision, revision);
    }
  }

  /** False where the kubelet has to be restarted instead. */
  resume(one: ControlledUnit): Promise<boolean> {
    const { servicesRevision } = this;
    const revisionOf = (key: string) => this.revisions.get(key) ?? 0;
    const podsRevision = Math.max(0, ...[...(this.paused.get(one.unit)?.change.podKeys ?? [])].map(revisionOf));
    const value = { podsRevision, servicesRevision, nodeRevision: revisionOf(nodePrefix + one.instance) };
    this.forget(one);
    return this.order(one, { $case: 'endRestore', value });
  }

  forget({ unit }: ControlledUnit): void {
    this.paused.delete(unit);
    if (this.paused.size > 0) return;
    this.revisions.clear();
    this.servicesRevision = 0;
  }

  private async order(one: ControlledUnit, order: Order): Promise<boolean> {
    try {
      await sendOrder(this.cluster, one, order, orderTimeoutMs);
      return true;
    } catch (error) {
      this.cluster.host.logger.debug('kubelet restarts for a restore', { service: one.unit, error });
      return false;
    }
  }
}
