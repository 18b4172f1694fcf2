import {
  claimReference,
  type Draft,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type StorageClass,
  volumeAnnotations,
} from '@orrery/api/objects';
import type { Volume } from '@orrery/proto/csi';
import { quantityOf } from '../driver/sizes.ts';
import { driverName } from '../volume-provisioner-config.ts';

/** Holds a volume with the policy `Delete` until its data is gone. */
export const deletionFinalizer = 'external-provisioner.volume.kubernetes.io/finalizer';

export function volumeNameOf({ metadata }: PersistentVolumeClaim): string {
  return `pvc-${metadata.uid}`;
}

/** The object for what the driver has made. Its node affinity pulls pods to the data. */
export function provisionedVolume(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  made: Volume,
): Draft<PersistentVolume> {
  const { reclaimPolicy = 'Delete', mountOptions } = storageClass;
  const nodeSelectorTerms = made.accessibleTopology.map(({ segments }) => ({
    matchExpressions: Object.entries(segments).map(([key, value]) => ({ key, operator: 'In', values: [value] })),
  }));
  return {
    metadata: {
      name: volumeNameOf(claim),
      annotations: { [volumeAnnotations.provisionedBy]: driverName },
      finalizers: reclaimPolicy === 'Delete' ? [deletionFinalizer] : [],
    },
    spec: {
      accessModes: claim.spec.accessModes,
      volumeMode: claim.spec.volumeMode,
      capacity: { storage: quantityOf(made.capacityBytes) },
      claimRef: claimReference(claim),
      storageClassName: storageClass.metadata.name,
      persistentVolumeReclaimPolicy: reclaimPolicy,
      mountOptions,
      csi: { driver: driverName, volumeHandle: made.volumeId },
      nodeAffinity: { required: { nodeSelectorTerms } },
    },
  };
}
