import { X509Certificate } from 'node:crypto';
import { CertificateSigningRequest, type ObjectKey } from '@orrery/api/objects';
import { type CertificateAuthority, readSigningRequest } from '@orrery/certificates';
import type { Informers, Lister } from '@orrery/client';
import { done, isConditionTrue, type Outcome, type ReconcileContext, Reconciler } from '@orrery/controller';
import { formatTime, type Host, holdTime } from '@orrery/runtime';
import { certificateTerms } from './certificate-terms.ts';
import { type SignerCheck, signerChecks } from './signer-checks.ts';

type Status = CertificateSigningRequest['status'];

/** Signs approved requests for the cluster's own signers, or says why not. */
@Reconciler({ for: CertificateSigningRequest, name: 'certificatesigningrequest-signing-controller' })
export class CertificateSigningReconciler {
  private readonly requests: Lister<CertificateSigningRequest>;

  constructor(
    informers: Informers,
    /** Asked with each request, because it is renewed while the controller runs. Without one nothing is signed. */
    private readonly authority: () => CertificateAuthority | undefined,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'real'>,
  ) {
    this.requests = informers.for(CertificateSigningRequest).lister;
  }

  async reconcile(key: ObjectKey, { api, signal }: ReconcileContext): Promise<Outcome> {
    const request = this.requests.get(key);
    const authority = this.authority();
    if (request === undefined || authority === undefined || !isToBeSigned(request.status)) return done();
    const check = signerChecks.get(request.spec.signerName);
    if (check === undefined) return done();
    const status = await holdTime(this.host.timers, this.answer(request, check, authority));
    if (!signal.aborted) await api.updateStatus(CertificateSigningRequest, { ...request, status });
    return done();
  }

  private async answer(
    { spec, status }: CertificateSigningRequest,
    check: SignerCheck,
    authority: CertificateAuthority,
  ): Promise<Status> {
    const asked = await readSigningRequest(spec.request);
    // TLS checks certificates by the real clock.
    const now = (this.host.real ?? this.host).clock.now();
    const problem = check(asked, spec.usages ?? []);
    if (problem !== undefined) {
      const reason = {
        reason: 'SignerValidationFailure',
        message: problem,
        lastUpdateTime: formatTime(this.host.clock.now()),
      };
      return { ...status, conditions: [...(status.conditions ?? []), { type: 'Failed', status: 'True', ...reason }] };
    }
    const { validToDate } = new X509Certificate(authority.keyPair.certificate);
    const certificate = await authority.sign(asked, certificateTerms(spec, now, validToDate.getTime()));
    return { ...status, certificate: Buffer.from(`${certificate}\n`).toString('base64') };
  }
}

function isToBeSigned({ certificate, conditions }: Status): boolean {
  const is = (type: string) => isConditionTrue(conditions, type);
  return !certificate && is('Approved') && !is('Denied') && !is('Failed');
}
