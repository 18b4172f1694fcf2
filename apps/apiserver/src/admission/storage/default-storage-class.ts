import {
  claimClass,
  classlessBindingWarning,
  defaultStorageClass,
  findClasslessVolume,
  PersistentVolume,
  PersistentVolumeClaim,
  prefersClasslessVolumes,
  SelectorError,
  StorageClass,
  withDefaultClass,
} from '@orrery/api';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { newObjectOf } from '../admission-subject.ts';

/** A claim that names no class gets the default one. `''` is a name: of no class at all. For the one exception, see `findClasslessVolume`. */
export class DefaultStorageClass implements AdmissionPlugin {
  readonly name = 'DefaultStorageClass';
  readonly about: AdmissionPlugin['about'] = [PersistentVolumeClaim, PersistentVolume];

  constructor(private readonly reader: AdmissionReader) {}

  admit(attributes: AdmissionAttributes): void {
    const claim = newObjectOf(attributes, PersistentVolumeClaim);
    if (claim === undefined || claimClass(claim) !== undefined) return;
    const chosen = defaultStorageClass(this.reader.list(StorageClass));
    if (chosen === undefined) return;
    if (!this.classlessVolumeFor(claim, chosen)) Object.assign(claim, withDefaultClass(claim, chosen));
  }

  /** Only warns, once the object is valid and has its name. */
  validate(attributes: AdmissionAttributes): void {
    const claim = newObjectOf(attributes, PersistentVolumeClaim);
    if (claim !== undefined && claimClass(claim) === undefined) {
      const volume = this.classlessVolumeFor(claim, defaultStorageClass(this.reader.list(StorageClass)));
      if (volume !== undefined) attributes.warn(classlessBindingWarning(claim, volume));
    }
    const volume = newObjectOf(attributes, PersistentVolume);
    const waiting = volume && this.claimWaitingFor(volume);
    if (volume && waiting) attributes.warn(classlessBindingWarning(waiting, volume));
  }

  private classlessVolumeFor(
    claim: PersistentVolumeClaim,
    chosen: StorageClass | undefined,
  ): PersistentVolume | undefined {
    if (!prefersClasslessVolumes(chosen)) return undefined;
    try {
      return findClasslessVolume(claim, chosen, this.reader.list(PersistentVolume));
    } catch (error) {
      // Validation comes later, and names the field.
      if (error instanceof SelectorError) return undefined;
      throw error;
    }
  }

  private claimWaitingFor(volume: PersistentVolume): PersistentVolumeClaim | undefined {
    if (volume.spec.storageClassName || volume.spec.claimRef) return undefined;
    return this.reader.list(PersistentVolumeClaim).find((claim) => {
      if (claim.status.phase !== 'Pending' || !prefersClasslessVolumes(claim)) return false;
      return findClasslessVolume(claim, this.reader.cached(StorageClass, '', claimClass(claim) ?? ''), [volume]);
    });
  }
}
