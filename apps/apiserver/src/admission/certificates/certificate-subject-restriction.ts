import { CertificateSigningRequest } from '@orrery/api';
import { readSigningRequest } from '@orrery/certificates';
import { errorMessage } from '@orrery/runtime';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import { newObjectOf } from '../admission-subject.ts';

const clientSigner = 'kubernetes.io/kube-apiserver-client';
const masters = 'system:masters';

/** Nobody asks for a certificate that would make him a master. */
export class CertificateSubjectRestriction implements AdmissionPlugin {
  readonly name = 'CertificateSubjectRestriction';
  readonly about: AdmissionPlugin['about'] = [CertificateSigningRequest];

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const request = newObjectOf(attributes, CertificateSigningRequest);
    if (request?.spec.signerName !== clientSigner) return;
    const { organizations } = await readSigningRequest(request.spec.request).catch((error: unknown) => {
      throw admissionForbidden(attributes, `failed to parse CSR: ${errorMessage(error)}`);
    });
    if (!organizations.includes(masters)) return;
    throw admissionForbidden(attributes, `use of ${clientSigner} signer with ${masters} group is not allowed`);
  }
}
