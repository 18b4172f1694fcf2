import { keyText, type ObjectKey, Pod, PodGroup } from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import {
  done,
  guardWithFinalizer,
  isPodTerminal,
  type Outcome,
  type ReconcileContext,
  Reconciler,
  watch,
} from '@orrery/controller';

const finalizer = 'scheduling.k8s.io/podgroup-protection';
const groupIndex = 'pod group';

/** Keeps pod groups that are being deleted until their last pod has ended. */
@Reconciler({ for: PodGroup, watches: [watch(Pod, groupsInUse)], name: 'podgroup-protection-controller' })
export class PodGroupProtectionReconciler {
  private readonly groups: Lister<PodGroup>;
  private readonly pods: Lister<Pod>;

  constructor(informers: Informers) {
    this.groups = informers.for(PodGroup).lister;
    this.pods = informers.for(Pod, { indexes: { [groupIndex]: (pod) => groupsInUse(pod).map(keyText) } }).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const group = this.groups.get(key);
    const isUsed = async () => this.pods.byIndex(groupIndex, keyText(key)).length > 0;
    if (group !== undefined) await guardWithFinalizer(api, PodGroup, group, finalizer, isUsed);
    return done();
  }
}

function groupsInUse(pod: Pod): ObjectKey[] {
  const name = pod.spec.schedulingGroup?.podGroupName;
  return name === undefined || isPodTerminal(pod) ? [] : [{ namespace: pod.metadata.namespace ?? '', name }];
}
