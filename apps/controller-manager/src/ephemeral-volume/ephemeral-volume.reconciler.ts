import {
  claimOfVolume,
  keyOf,
  keyText,
  type ObjectKey,
  PersistentVolumeClaim,
  Pod,
  type Volume,
} from '@orrery/api/objects';
import { controllerReference, type EventRecorder, type Informers, isControlledBy, type Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler } from '@orrery/controller';
import { errorMessage } from '@orrery/runtime';

/** Makes the claims behind volumes that live and die with their pod. */
@Reconciler({
  for: Pod,
  predicate: ({ spec }) => spec.volumes?.some(({ ephemeral }) => ephemeral) === true,
  owns: [PersistentVolumeClaim],
  name: 'ephemeral-volume-controller',
})
export class EphemeralVolumeReconciler {
  private readonly pods: Lister<Pod>;
  private readonly claims: Lister<PersistentVolumeClaim>;

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
  ) {
    this.pods = informers.for(Pod).lister;
    this.claims = informers.for(PersistentVolumeClaim).lister;
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const pod = this.pods.get(key);
    if (pod === undefined || pod.metadata.deletionTimestamp !== undefined) return done();
    for (const volume of pod.spec.volumes ?? []) {
      if (volume.ephemeral === undefined || context.signal.aborted) continue;
      try {
        await this.provide(pod, volume, context);
      } catch (error) {
        this.events.event(pod, 'Warning', 'FailedBinding', `ephemeral volume ${volume.name}: ${errorMessage(error)}`);
        throw error;
      }
    }
    return done();
  }

  private async provide(pod: Pod, volume: Volume, { api }: ReconcileContext): Promise<void> {
    const key = claimOfVolume(pod, volume);
    const template = volume.ephemeral?.volumeClaimTemplate;
    if (key === undefined || template === undefined) return;
    const existing = this.claims.get(key);
    if (existing === undefined) {
      const { labels, annotations } = template.metadata ?? {};
      const metadata = { ...key, labels, annotations, ownerReferences: [controllerReference(pod)] };
      await api.create(PersistentVolumeClaim, { metadata, spec: template.spec });
    } else if (!isControlledBy(existing, pod)) {
      throw new ForeignClaimError(existing, pod);
    }
  }
}

/** A claim of the name that the pod's volume needs is there, and belongs to somebody else. */
export class ForeignClaimError extends Error {
  override readonly name = 'ForeignClaimError';
  constructor(claim: PersistentVolumeClaim, pod: Pod) {
    super(`PVC ${keyText(keyOf(claim))} was not created for pod ${keyText(keyOf(pod))} (pod is not owner)`);
  }
}
