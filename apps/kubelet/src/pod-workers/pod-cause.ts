import type { Pod } from '@orrery/api/objects';
import { revisionOf, type WriteCause } from '@orrery/client';
import { type Host, type Ids, idStream } from '@orrery/runtime';

/** Of what the kubelet writes after it has seen this version of a pod. */
export function podCause(pod: Pod): WriteCause {
  const subject = revisionOf(pod);
  return { controller: 'kubelet', triggers: subject === 0 ? [] : [subject], subject };
}

/** Gives each pod sync of a node its reconcile ID and span. */
export class SyncCauses {
  private readonly ids: Ids;

  constructor(
    private readonly host: Pick<Host, 'ids' | 'spans'>,
    private readonly nodeName: string,
  ) {
    this.ids = idStream(host.ids, 'syncs');
  }

  begin(pod: Pod): WriteCause {
    const { controller, triggers, subject } = podCause(pod);
    const reconcileId = this.ids.uuid();
    const span = this.host.spans?.start({ triggers, mayBeRoot: true }, () => ({
      name: 'sync pod',
      dropIfIdle: true,
      attributes: {
        'k8s.namespace.name': pod.metadata.namespace,
        'k8s.pod.name': pod.metadata.name,
        'k8s.pod.uid': pod.metadata.uid,
        'k8s.node.name': this.nodeName,
        'orrery.reconcile.id': reconcileId,
      },
    }));
    return { controller, triggers, subject, reconcileId, span };
  }
}
