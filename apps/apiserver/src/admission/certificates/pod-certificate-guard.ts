import { deepEqual, forbiddenField, invalid, invalidValue, PodCertificateRequest } from '@orrery/api';
import { type Clock, parseTime } from '@orrery/runtime';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import type { SignerAuthorization } from './signer-authorization.ts';

const clockSkewMaxMs = 5 * 60_000;

/** The part of a PodCertificateRequest's status validation that needs the user and the time. It cannot be disabled. */
export class PodCertificateGuard implements AdmissionPlugin {
  readonly name = 'PodCertificateGuard';
  readonly about: AdmissionPlugin['about'] = [PodCertificateRequest];

  constructor(
    private readonly signers: SignerAuthorization,
    private readonly clock: Clock,
  ) {}

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const { info, name, subresource, object, old, user } = attributes;
    if (subresource !== 'status') return;
    const { spec, status } = object as PodCertificateRequest;
    if (deepEqual(status, (old as PodCertificateRequest).status)) return;
    if (status.notBefore && Math.abs((parseTime(status.notBefore) ?? 0) - this.clock.now()) >= clockSkewMaxMs) {
      const detail = "must be set to within 5 minutes of kube-apiserver's current time";
      throw invalid(info, name, [invalidValue('status.notBefore', status.notBefore, detail)]);
    }
    if (await this.signers.allows(attributes, 'sign', spec.signerName)) return;
    const detail = `User ${JSON.stringify(user.name)} is not permitted to "sign" for signer ${JSON.stringify(spec.signerName)}`;
    throw invalid(info, name, [forbiddenField('spec.signerName', detail)]);
  }
}
