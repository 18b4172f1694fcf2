import { type Node, Pod } from '@orrery/api/objects';
import type { Informers } from '@orrery/client';

const nodeIndex = 'spec.nodeName';

/** Finds the pods of a node without looking at all others. Make it before the informers start. */
export class PodsOfNodes {
  private readonly pods;

  constructor(informers: Informers) {
    this.pods = informers.for(Pod, { indexes: { [nodeIndex]: nodeOfPod } }).lister;
  }

  /** The pods that are bound to the node. */
  on({ metadata }: Node): Pod[] {
    return this.onNode(metadata.name);
  }

  /** The pods that are bound to a node of this name, which need not exist. */
  onNode(name: string): Pod[] {
    return this.pods.byIndex(nodeIndex, name);
  }
}

function nodeOfPod({ spec }: Pod): string[] {
  return spec.nodeName ? [spec.nodeName] : [];
}
