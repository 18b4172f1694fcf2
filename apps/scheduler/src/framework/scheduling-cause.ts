import type { Pod } from '@orrery/api/objects';
import { revisionOf, type WriteCause, withCause } from '@orrery/client';
import { type Host, type Ids, idStream } from '@orrery/runtime';

/** By the scheduler's client, which its plugins share: they know the pod, but not the attempt. */
const attemptsOf = new WeakMap<object, AttemptCauses>();

/** The causes of the scheduling attempts that are under way, each with its reconcile ID and span. */
export class AttemptCauses {
  /** By pod uid. */
  private readonly running = new Map<string, WriteCause>();
  private readonly ids: Ids;

  constructor(
    api: object,
    private readonly host: Pick<Host, 'ids' | 'spans'>,
  ) {
    this.ids = idStream(host.ids, 'attempts');
    attemptsOf.set(api, this);
  }

  /** `helpedBy` is the revision that made room for a pod that had to wait. */
  begin(pod: Pod, attempt: number, helpedBy = 0): void {
    const { name, namespace, uid } = pod.metadata;
    const { controller, triggers, subject } = causeOf(pod, helpedBy);
    const reconcileId = this.ids.uuid();
    const span = this.host.spans?.start({ triggers, mayBeRoot: true }, () => ({
      name: 'schedule pod',
      attributes: {
        'k8s.namespace.name': namespace,
        'k8s.pod.name': name,
        'k8s.pod.uid': uid,
        'orrery.controller': controller,
        'orrery.reconcile.id': reconcileId,
        'orrery.scheduling.attempt': attempt,
      },
    }));
    this.running.set(uid, { controller, triggers, subject, reconcileId, span });
  }

  of(pod: Pod): WriteCause | undefined {
    return this.running.get(pod.metadata.uid);
  }

  /** The pod's next attempt may have begun while this one's last write was under way. */
  end(pod: Pod, cause: WriteCause | undefined): void {
    cause?.span?.end();
    if (this.of(pod) === cause) this.running.delete(pod.metadata.uid);
  }
}

/** The client for what is written on behalf of `pod`. */
export function schedulingFor<Api extends object>(api: Api, pod: Pod): Api {
  return withCause(api, attemptsOf.get(api)?.of(pod) ?? causeOf(pod, 0));
}

function causeOf(pod: Pod, helpedBy: number): WriteCause {
  const subject = revisionOf(pod);
  const triggers = helpedBy === 0 ? [subject] : [subject, helpedBy];
  return { controller: pod.spec.schedulerName ?? 'default-scheduler', triggers, subject };
}
