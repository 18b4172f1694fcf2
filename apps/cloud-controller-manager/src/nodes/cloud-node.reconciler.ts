import { deepEqual, isConflict, keyOf, Node, type ObjectKey } from '@orrery/api/objects';
import type { ApiClient, EventRecorder, Lister } from '@orrery/client';
import {
  done,
  isConditionTrue,
  type Outcome,
  type ReconcileContext,
  Reconciler,
  recheckAfter,
  requeueAfter,
} from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';
import type { Cloud, Instance } from '../cloud.ts';
import { isUninitialized, planAddresses, planNode } from './plan-node.ts';

/** A cloud tells of no changes, so it is asked again: soon about a node in doubt, rarely about others. Upstream's periods. */
const doubtPeriod: Milliseconds = 5_000;
const refreshPeriod: Milliseconds = 300_000;

/** Initializes nodes from their instances, and taints or deletes those whose instance has stopped or gone. */
@Reconciler({ for: Node, name: 'cloud-node-controller', retryDelayMax: doubtPeriod })
export class CloudNodeReconciler {
  constructor(
    private readonly cloud: Cloud,
    private readonly nodes: Lister<Node>,
    private readonly events: EventRecorder,
  ) {}

  async reconcile(key: ObjectKey, { api, signal }: ReconcileContext): Promise<Outcome> {
    const node = this.nodes.get(key);
    if (!node) return done();
    const isReady = isConditionTrue(node.status.conditions, 'Ready');
    try {
      const instance = await this.cloud.instance({ name: key.name, providerID: node.spec.providerID });
      if (instance && instance.state !== 'gone') await this.update(node, instance, isReady, api);
      else if (instance && !isReady) await this.delete(node, api);
    } catch (error) {
      if (signal.aborted || isConflict(error)) throw error;
      this.events.event(node, 'Warning', 'SyncNodeFailed', (error as Error).message);
      return requeueAfter(doubtPeriod);
    }
    return isReady && !isUninitialized(node) ? recheckAfter(refreshPeriod) : requeueAfter(doubtPeriod);
  }

  /** Addresses come first: pods arrive as soon as the taint is off. */
  private async update(found: Node, instance: Instance, isReady: boolean, api: ApiClient): Promise<void> {
    const addresses = planAddresses(found, instance);
    const node = addresses ? await api.updateStatus(Node, { ...found, status: { ...found.status, addresses } }) : found;
    const wanted = planNode(node, instance, isReady);
    if (!deepEqual(node, wanted)) await api.update(Node, wanted);
    if (isUninitialized(node)) this.events.event(node, 'Normal', 'Synced', 'Node synced successfully');
  }

  private async delete(node: Node, api: ApiClient): Promise<void> {
    const { name, uid, resourceVersion } = node.metadata;
    await api.delete(Node, keyOf(node), { preconditions: { uid, resourceVersion } });
    this.events.event(
      node,
      'Normal',
      'DeletingNode',
      `Deleting node ${name} because it does not exist in the cloud provider`,
    );
  }
}
