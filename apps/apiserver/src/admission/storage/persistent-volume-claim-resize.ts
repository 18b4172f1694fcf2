import { claimClass, PersistentVolumeClaim, StorageClass } from '@orrery/api';
import { requestedSize } from '@orrery/api/objects';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { objectOf } from '../admission-subject.ts';

/** Claims grow only where they are bound and their class allows it. */
export class PersistentVolumeClaimResize implements AdmissionPlugin {
  readonly name = 'PersistentVolumeClaimResize';
  readonly about: AdmissionPlugin['about'] = [PersistentVolumeClaim];

  constructor(private readonly reader: AdmissionReader) {}

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const claim = objectOf(attributes, PersistentVolumeClaim);
    const old = attributes.old as PersistentVolumeClaim | undefined;
    if (claim === undefined || old === undefined || requestedSize(claim).compare(requestedSize(old)) <= 0) return;
    if (old.status?.phase !== 'Bound') {
      throw admissionForbidden(attributes, 'Only bound persistent volume claims can be expanded');
    }
    if (!(await this.mayGrow(claim, old))) {
      const detail =
        'only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize';
      throw admissionForbidden(attributes, detail);
    }
  }

  private async mayGrow(claim: PersistentVolumeClaim, old: PersistentVolumeClaim): Promise<boolean> {
    const name = claimClass(claim) ?? '';
    if (name === '' || name !== claimClass(old)) return false;
    return (await this.reader.find(StorageClass, '', name))?.allowVolumeExpansion === true;
  }
}
