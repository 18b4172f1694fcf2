import { claimClass, defaultStorageClass, PersistentVolumeClaim, StorageClass } from '@orrery/api';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { newObjectOf } from '../admission-subject.ts';

/** A claim that names no class gets the default one. `''` is a name: of no class at all. */
export class DefaultStorageClass implements AdmissionPlugin {
  readonly name = 'DefaultStorageClass';
  readonly about: AdmissionPlugin['about'] = [PersistentVolumeClaim];

  constructor(private readonly reader: AdmissionReader) {}

  admit(attributes: AdmissionAttributes): void {
    const claim = newObjectOf(attributes, PersistentVolumeClaim);
    if (claim === undefined || claimClass(claim) !== undefined) return;
    const chosen = defaultStorageClass(this.reader.list(StorageClass));
    if (chosen !== undefined) claim.spec.storageClassName = chosen.metadata.name;
  }
}
