import { Node, type ObjectKey, parseCidr, podCidrsOf } from '@orrery/api/objects';
import type { EventRecorder, Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler } from '@orrery/controller';
import { freePodCidr, nodeBlocks } from './plan-pod-cidr.ts';

/** Gives each node a part of each of the ranges in `clusterCidr`, which commas separate. One at a time, so that no two nodes get the same. */
@Reconciler({ for: Node, name: 'node-ipam-controller', concurrency: 1 })
export class NodeIpamReconciler {
  private readonly nodes: Lister<Node>;

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
    private readonly clusterCidr: string,
  ) {
    this.nodes = informers.for(Node).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const node = this.nodes.get(key);
    if (node === undefined || node.spec.podCIDR !== undefined) return done();
    const taken = new Set(this.nodes.list().flatMap(podCidrsOf));
    const podCIDRs = this.clusterCidr.split(',').map((range) => {
      const free = freePodCidr(range, taken);
      if (free !== undefined) return free;
      this.events.event(node, 'Normal', 'CIDRNotAvailable', `Node ${key.name} status is now: CIDRNotAvailable`);
      throw new PodCidrsExhaustedError(range);
    });
    const { uid } = node.metadata;
    await api.patch(Node, key, {
      type: 'merge',
      body: { metadata: { uid }, spec: { podCIDR: podCIDRs[0], podCIDRs } },
    });
    return done();
  }
}

/** The cluster has more nodes than its pod range has parts. */
export class PodCidrsExhaustedError extends Error {
  override readonly name = 'PodCidrsExhaustedError';
  constructor(readonly clusterCidr: string) {
    super(`no /${nodeBlocks[parseCidr(clusterCidr).family].length} is left in ${clusterCidr}`);
  }
}
