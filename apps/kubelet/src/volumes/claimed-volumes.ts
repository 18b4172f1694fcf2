import {
  claimOfVolume,
  keyText,
  PersistentVolume,
  PersistentVolumeClaim,
  type Pod,
  type Volume,
} from '@orrery/api/objects';
import { type ApiClient, isControlledBy } from '@orrery/client';
import { VolumeError } from './volume-error.ts';

/** Keeps a claim that is being deleted while pods use it. */
const protection = 'kubernetes.io/pvc-protection';

export interface ClaimedVolume {
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume;
  /** As the pod asks for it. */
  readonly readOnly: boolean;
}

/**
 * Finds what is behind a claim that a pod names. Undefined for a volume that is no claim.
 * Throws `VolumeError` where the claim has no volume that the pod may use.
 */
export async function claimedVolumeOf(api: ApiClient, pod: Pod, volume: Volume): Promise<ClaimedVolume | undefined> {
  const key = claimOfVolume(pod, volume);
  if (key === undefined) return undefined;
  const refuse = (cause: string) => new VolumeError(`error processing PVC ${keyText(key)}: ${cause}`);
  const claim = await api.get(PersistentVolumeClaim, key);
  if (claim === undefined) {
    throw refuse(`failed to fetch PVC from API server: persistentvolumeclaims "${key.name}" not found`);
  }
  if (volume.ephemeral !== undefined && !isControlledBy(claim, pod)) {
    const owner = `${pod.metadata.namespace}/${pod.metadata.name}`;
    throw new VolumeError(`PVC ${keyText(key)} was not created for pod ${owner} (pod is not owner)`);
  }
  const { deletionTimestamp, finalizers } = claim.metadata;
  if (deletionTimestamp !== undefined && !finalizers?.includes(protection)) throw refuse('PVC is being deleted');
  const { volumeName = '' } = claim.spec;
  if (claim.status.phase !== 'Bound' || volumeName === '') throw refuse('PVC is not bound');
  const found = await api.get(PersistentVolume, { namespace: '', name: volumeName });
  if (found === undefined) {
    throw refuse(`failed to fetch PV ${volumeName} from API server: persistentvolumes "${volumeName}" not found`);
  }
  const uid = found.spec.claimRef?.uid;
  if (uid === claim.metadata.uid)
    return { claim, volume: found, readOnly: volume.persistentVolumeClaim?.readOnly === true };
  throw refuse(
    `found PV object ${volumeName} but its pv.Spec.ClaimRef.UID ${uid} does not point to claim.UID ${claim.metadata.uid}`,
  );
}
