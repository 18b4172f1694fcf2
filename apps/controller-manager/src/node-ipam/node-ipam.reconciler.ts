import { Node, type ObjectKey, parseCidr, podCidrsOf } from '@orrery/api/objects';
import type { EventRecorder, Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler } from '@orrery/controller';
import { freePodCidr, isPlainBlock, nodeBlocks } from './plan-pod-cidr.ts';

const cidrIndex = 'pod CIDR';
/** In that index, for CIDRs that others have assigned in another size or spelling. */
const irregular = 'irregular';

/** Gives each node a part of each of the ranges in `clusterCidr`, which commas separate. One at a time, so that no two nodes get the same. */
@Reconciler({ for: Node, name: 'node-ipam-controller', concurrency: 1 })
export class NodeIpamReconciler {
  private readonly nodes: Lister<Node>;
  /** By cluster CIDR: where the last search ended. Forgotten when a node is deleted, so that its block is used again. */
  private readonly lastFound = new Map<string, string>();

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
    private readonly clusterCidr: string,
  ) {
    this.nodes = informers.for(Node, { indexes: { [cidrIndex]: cidrKeysOf } }).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const node = this.nodes.get(key);
    if (node === undefined) this.lastFound.clear();
    if (node === undefined || node.spec.podCIDR !== undefined) return done();
    const podCIDRs = this.clusterCidr.split(',').map((range) => {
      const free = this.freeBlock(range, this.lastFound.get(range)) ?? this.freeBlock(range, undefined);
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

  private freeBlock(range: string, from: string | undefined): string | undefined {
    const taken = new Set(this.nodes.byIndex(cidrIndex, irregular).flatMap(podCidrsOf));
    const isTaken = (block: string) => this.nodes.byIndex(cidrIndex, block).length > 0;
    const free = freePodCidr(range, taken, { isTaken, from });
    if (free !== undefined) this.lastFound.set(range, free);
    return free;
  }
}

function cidrKeysOf(node: Node): string[] {
  return podCidrsOf(node).map((cidr) => (isPlainBlock(cidr) ? cidr : irregular));
}

/** The cluster has more nodes than its pod range has parts. */
export class PodCidrsExhaustedError extends Error {
  override readonly name = 'PodCidrsExhaustedError';
  constructor(readonly clusterCidr: string) {
    super(`no /${nodeBlocks[parseCidr(clusterCidr).family].length} is left in ${clusterCidr}`);
  }
}
