import { CertificateSigningRequest } from '@orrery/api';
import { readSigningRequest } from '@orrery/certificates';
import { type CachedObjects, serversOf } from '../../authorization/node/joined-hosts.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import { newObjectOf } from '../admission-subject.ts';

const workerTokenGroup = 'system:bootstrappers:orrery:nodes';

/** A worker's token gets no certificate for the node of a server, with which it could read the Secrets of that node's pods. It cannot be disabled. */
export class ServerNameGuard implements AdmissionPlugin {
  readonly name = 'ServerNameGuard';
  readonly about: AdmissionPlugin['about'] = [CertificateSigningRequest];

  constructor(private readonly objects: CachedObjects) {}

  validate(attributes: AdmissionAttributes): Promise<void> | undefined {
    const request = newObjectOf(attributes, CertificateSigningRequest);
    return request && attributes.user.groups.includes(workerTokenGroup) ? this.check(attributes, request) : undefined;
  }

  private async check(attributes: AdmissionAttributes, { spec }: CertificateSigningRequest): Promise<void> {
    const { commonName } = await readSigningRequest(spec.request);
    const server = serversOf(this.objects).nodes.find((node) => commonName === `system:node:${node}`);
    if (server === undefined) return;
    throw admissionForbidden(
      attributes,
      `the cluster has a node ${server} already, which is a server; remove it with orrery host remove, or choose another name with --node-name`,
    );
  }
}
