import type {
  PersistentVolume,
  PersistentVolumeClaim,
  PersistentVolumeClaimSpec,
  VolumeAttachment,
} from '../generated/kinds.ts';
import type { Embedded } from '../resource/resource-type.ts';
import { defaultNetworkDisks } from './network-disk-defaults.ts';

export function defaultPersistentVolume({ spec, status }: PersistentVolume): void {
  status.phase ||= 'Pending';
  spec.persistentVolumeReclaimPolicy ||= 'Retain';
  spec.volumeMode ??= 'Filesystem';
  defaultSource(spec);
}

export function defaultVolumeAttachment({ spec }: VolumeAttachment): void {
  if (spec.source?.inlineVolumeSpec) defaultSource(spec.source.inlineVolumeSpec);
}

function defaultSource(spec: PersistentVolume['spec']): void {
  if (spec.hostPath) spec.hostPath.type ??= '';
  defaultNetworkDisks(spec);
}

export function defaultPersistentVolumeClaim(claim: Embedded<PersistentVolumeClaim>): void {
  claim.status ??= {};
  claim.status.phase ||= 'Pending';
  claim.spec ??= {};
  defaultPersistentVolumeClaimSpec(claim.spec);
}

export function defaultPersistentVolumeClaimSpec(spec: PersistentVolumeClaimSpec): void {
  spec.volumeMode ??= 'Filesystem';
}
