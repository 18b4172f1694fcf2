import type { Node, PersistentVolume, PersistentVolumeClaim } from '../generated/kinds.ts';
import { Quantity } from '../quantity/quantity.ts';
import { labelSelectorMatcher } from '../selectors/label-selector.ts';
import { matchesAnyTerm } from '../selectors/node-selector.ts';
import { claimClass, volumeClass } from './storage-class.ts';

/** The volume is bound to that claim, or kept for one of its name. */
export function isReservedFor({ spec }: PersistentVolume, { metadata }: PersistentVolumeClaim): boolean {
  const { claimRef } = spec;
  if (claimRef?.name !== metadata.name || claimRef.namespace !== metadata.namespace) return false;
  return !claimRef.uid || claimRef.uid === metadata.uid;
}

/** Why a claim cannot have the volume that it names, in upstream's words; `undefined` where it can. */
export function volumeMismatch(volume: PersistentVolume, claim: PersistentVolumeClaim): string | undefined {
  const { metadata, spec } = volume;
  if (metadata.deletionTimestamp !== undefined) return `the volume is marked for deletion "${metadata.name}"`;
  if (sizeOfVolume(volume).compare(requestedSize(claim)) < 0) return 'requested PV is too small';
  if (volumeClass(volume) !== (claimClass(claim) ?? '')) return 'storageClassName does not match';
  if ((spec.volumeAttributesClassName ?? '') !== (claim.spec.volumeAttributesClassName ?? '')) {
    return 'volumeAttributesClassName does not match';
  }
  if (!hasSameMode(volume, claim)) return 'incompatible volumeMode';
  return hasAccessModes(volume, claim) ? undefined : 'incompatible accessMode';
}

/**
 * The volume that is reserved for the claim, otherwise the smallest free one that satisfies it. With a `node`, one that can be reached from there: a reserved volume
 * that cannot leaves the claim without any.
 */
export function findVolume(
  claim: PersistentVolumeClaim,
  volumes: readonly PersistentVolume[],
  node?: Node,
): PersistentVolume | undefined {
  const fitting = volumes.filter((volume) => fits(volume, claim));
  const reserved = fitting.find((volume) => isReservedFor(volume, claim));
  if (reserved !== undefined) return isReachable(reserved, node) ? reserved : undefined;
  const selector = claim.spec.selector && labelSelectorMatcher(claim.spec.selector);
  const free = fitting.filter(
    (volume) =>
      volume.spec.claimRef === undefined &&
      volume.status.phase === 'Available' &&
      volumeClass(volume) === (claimClass(claim) ?? '') &&
      (selector === undefined || selector.matches(volume.metadata.labels)) &&
      isReachable(volume, node),
  );
  return free.reduce<PersistentVolume | undefined>(
    (best, volume) => (best === undefined || sizeOfVolume(volume).compare(sizeOfVolume(best)) < 0 ? volume : best),
    undefined,
  );
}

/** Whether pods on the node can use the volume. */
export function isReachable({ spec }: PersistentVolume, node: Node | undefined): boolean {
  const required = spec.nodeAffinity?.required;
  return node === undefined || required === undefined || matchesAnyTerm(required.nodeSelectorTerms, node);
}

/** Both are used as a file system, or both as a raw device. */
export function hasSameMode({ spec }: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  return (spec.volumeMode ?? 'Filesystem') === (claim.spec.volumeMode ?? 'Filesystem');
}

function fits(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  return (
    volume.metadata.deletionTimestamp === undefined &&
    sizeOfVolume(volume).compare(requestedSize(claim)) >= 0 &&
    hasSameMode(volume, claim) &&
    (volume.spec.volumeAttributesClassName ?? '') === (claim.spec.volumeAttributesClassName ?? '') &&
    hasAccessModes(volume, claim)
  );
}

function hasAccessModes({ spec }: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  return (claim.spec.accessModes ?? []).every((mode) => spec.accessModes?.includes(mode));
}

export function sizeOfVolume({ spec }: PersistentVolume): Quantity {
  return Quantity.parse(spec.capacity?.storage ?? '0');
}

export function requestedSize({ spec }: PersistentVolumeClaim): Quantity {
  return Quantity.parse(spec.resources?.requests?.storage ?? '0');
}
