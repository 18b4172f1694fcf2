import { Node, Pod, Service } from '@orrery/api/objects';
import type { Informer } from '@orrery/client';
import type { Manager } from '@orrery/service';
import type { KubeletConfig } from './kubelet-config.ts';

/** The objects that a kubelet watches: its pods, its node, and all Services. */
export class NodeCaches {
  readonly pods: Informer<Pod>;
  readonly services: Informer<Service>;
  readonly node: Informer<Node>;

  constructor({ nodeName }: KubeletConfig, { informers }: Manager) {
    this.pods = informers.for(Pod, { fieldSelector: `spec.nodeName=${nodeName}`, route: nodeName });
    this.services = informers.for(Service);
    this.node = informers.for(Node, { fieldSelector: `metadata.name=${nodeName}`, objectName: nodeName });
  }
}
