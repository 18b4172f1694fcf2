import {
  claimOfVolume,
  claimsOfPod,
  type KubernetesRelease,
  type ObjectKey,
  PersistentVolumeClaim,
  Pod,
} from '@orrery/api/objects';
import { type Informers, isControlledBy, type Lister } from '@orrery/client';
import {
  done,
  guardWithFinalizer,
  type Outcome,
  PodsOfClaims,
  type ReconcileContext,
  Reconciler,
  watch,
} from '@orrery/controller';
import type { Clock } from '@orrery/runtime';
import { planUnusedCondition } from './plan-unused-condition.ts';

const finalizer = 'kubernetes.io/pvc-protection';

/** Keeps claims that are being deleted until no pod uses them any more, and reports since when a claim is unused. */
@Reconciler({
  for: PersistentVolumeClaim,
  watches: [watch(Pod, claimsOfPod)],
  name: 'persistentvolumeclaim-protection-controller',
})
export class PvcProtectionReconciler {
  private readonly claims: Lister<PersistentVolumeClaim>;
  private readonly pods: PodsOfClaims;

  constructor(
    informers: Informers,
    private readonly clock: Clock,
    private readonly release: KubernetesRelease,
  ) {
    this.claims = informers.for(PersistentVolumeClaim).lister;
    this.pods = new PodsOfClaims(informers);
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const claim = this.claims.get(key);
    if (claim === undefined) return done();
    const conditions =
      this.release.has('PersistentVolumeClaimUnusedSinceTime') &&
      planUnusedCondition(claim, this.pods.of(key), this.clock.now());
    const current = conditions
      ? await api.updateStatus(PersistentVolumeClaim, { ...claim, status: { ...claim.status, conditions } })
      : claim;
    await guardWithFinalizer(api, PersistentVolumeClaim, current, finalizer, async () => {
      if (this.pods.of(key).some((pod) => uses(pod, claim))) return true;
      // What the cache has not seen yet must not lose its volume.
      const { items } = await api.list(Pod, { namespace: key.namespace });
      return items.some((pod) => uses(pod, claim));
    });
    return done();
  }
}

function uses(pod: Pod, claim: PersistentVolumeClaim): boolean {
  // Before it has a node a pod uses nothing: a kubelet starts no pod whose claim is being deleted.
  if (!pod.spec.nodeName) return false;
  // A pod that is deleted in the foreground waits for its own claims, so they must not wait for it.
  const holdsOwnClaim = isControlledBy(claim, pod) && pod.metadata.deletionGracePeriodSeconds !== 0;
  return (pod.spec.volumes ?? []).some(
    (volume) => claimOfVolume(pod, volume)?.name === claim.metadata.name && (!volume.ephemeral || holdsOwnClaim),
  );
}
