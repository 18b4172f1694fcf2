import { type PersistentVolume, volumeAnnotations } from '@orrery/api/objects';

/** What becomes of a volume that nobody has a claim to. */
export type ReclaimPlan =
  /** A person, or the external provisioner that has made it, decides. */
  { readonly step: 'leave' } | { readonly step: 'fail'; readonly reason: string; readonly message: string };

export function planReclaim(volume: PersistentVolume): ReclaimPlan {
  switch (volume.spec.persistentVolumeReclaimPolicy) {
    case 'Retain':
      return { step: 'leave' };
    case 'Recycle':
      return { step: 'fail', reason: 'VolumeFailedRecycle', message: 'No recycler plugin found for the volume!' };
    case 'Delete':
      return planDeletion(volume);
    default: {
      const message = 'Volume has unrecognized PersistentVolumeReclaimPolicy';
      return { step: 'fail', reason: 'VolumeUnknownReclaimPolicy', message };
    }
  }
}

function planDeletion({ metadata, spec }: PersistentVolume): ReclaimPlan {
  const maker = metadata.annotations?.[volumeAnnotations.provisionedBy];
  const isExternal = maker ? !maker.startsWith('kubernetes.io/') : spec.csi !== undefined;
  if (isExternal) return { step: 'leave' };
  const cause = maker ? `no volume plugin matched name: ${maker}` : 'no volume plugin matched';
  const message = maker ? cause : `error getting deleter volume plugin for volume "${metadata.name}": ${cause}`;
  return { step: 'fail', reason: 'VolumeFailedDelete', message };
}
