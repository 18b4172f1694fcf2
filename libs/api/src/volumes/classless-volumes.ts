import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from '../generated/kinds.ts';
import { labelSelectorMatcher } from '../selectors/label-selector.ts';
import { findVolume, isReservedFor, sizeOfVolume, volumeMismatch } from './matching-volume.ts';
import { claimClass } from './storage-class.ts';

/*
 * With simulated pods, Orrery adds a default StorageClass that the user's manifests may not expect. Unlike any other default class, it does not keep a PVC
 * without a class from a PV without one.
 */

/** `"true"` on such a class, and on each PVC that got it by default: a PVC's class is immutable, and its PV may come later. */
export const prefersClasslessAnnotation = 'simulation.orrery.dev/prefer-classless-volumes';

export function prefersClasslessVolumes(object: StorageClass | PersistentVolumeClaim | undefined): boolean {
  return object?.metadata.annotations?.[prefersClasslessAnnotation] === 'true';
}

/** The PVC as it is once it has been given the default class. */
export function withDefaultClass(claim: PersistentVolumeClaim, defaultClass: StorageClass): PersistentVolumeClaim {
  const spec = { ...claim.spec, storageClassName: defaultClass.metadata.name };
  if (!prefersClasslessVolumes(defaultClass)) return { ...claim, spec };
  const annotations = { ...claim.metadata.annotations, [prefersClasslessAnnotation]: 'true' };
  return { ...claim, metadata: { ...claim.metadata, annotations }, spec };
}

/** The PV that an unbound PVC gets in spite of `storageClass`: its own class or, if it has none yet, the default. */
export function findClasslessVolume(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass | undefined,
  volumes: readonly PersistentVolume[],
): PersistentVolume | undefined {
  const namedNoClass = claimClass(claim) === undefined || prefersClasslessVolumes(claim);
  if (!namedNoClass || !prefersClasslessVolumes(storageClass)) return undefined;
  const classless = { ...claim, spec: { ...claim.spec, storageClassName: '' } };
  const fitting = volumes.filter((volume) => !volume.spec.claimRef && volumeMismatch(volume, classless) === undefined);
  const { volumeName, selector = {} } = claim.spec;
  if (volumeName) return fitting.find(({ metadata }) => metadata.name === volumeName);
  // A claimRef binds whatever the classes are.
  const reserved = volumes.filter((volume) => isReservedFor(volume, claim));
  if (findVolume(claim, reserved) !== undefined) return undefined;
  // In any phase: a PV from the same manifest is not Available yet.
  const matcher = labelSelectorMatcher(selector);
  return fitting.filter(({ metadata }) => matcher.matches(metadata.labels)).sort(byClosestFit)[0];
}

/** As the binder chooses: the fewest access modes, then the smallest. */
function byClosestFit(a: PersistentVolume, b: PersistentVolume): number {
  const modesOf = ({ spec }: PersistentVolume) => spec.accessModes?.length ?? 0;
  return modesOf(a) - modesOf(b) || sizeOfVolume(a).compare(sizeOfVolume(b));
}

export function classlessBindingWarning(claim: PersistentVolumeClaim, volume: PersistentVolume): string {
  return `PVC "${claim.metadata.name}" can bind to PV "${volume.metadata.name}" only because pods are simulated: on a cluster with a default StorageClass it would get that class and not bind; set storageClassName: "" on the PVC`;
}
