import type { Authorizer } from '../../authorization/authorizer.ts';
import { resourceAttributes } from '../../request-info/resource-attributes.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';

/** May the user `approve`, `sign` or `attest` for a signer? It may be allowed by name, or for all signers of a domain (`example.com/*`). */
export class SignerAuthorization {
  constructor(private readonly authorizer: Pick<Authorizer, 'decide'>) {}

  /** Refuses the request, with `purpose` in the text, unless the user may. */
  async check(attributes: AdmissionAttributes, verb: string, signerName: string, purpose: string): Promise<void> {
    if (await this.allows(attributes, verb, signerName)) return;
    throw admissionForbidden(attributes, `user not permitted to ${purpose} signerName ${JSON.stringify(signerName)}`);
  }

  async allows(attributes: AdmissionAttributes, verb: string, signerName: string): Promise<boolean> {
    const domain = signerName.split('/', 1)[0] ?? '';
    return (await this.isAllowed(attributes, verb, signerName)) || this.isAllowed(attributes, verb, `${domain}/*`);
  }

  private async isAllowed({ user }: AdmissionAttributes, verb: string, name: string): Promise<boolean> {
    const asked = { verb, group: 'certificates.k8s.io', version: '*', resource: 'signers', name };
    const { verdict } = await this.authorizer.decide(user, resourceAttributes(asked));
    return verdict === 'allow';
  }
}
