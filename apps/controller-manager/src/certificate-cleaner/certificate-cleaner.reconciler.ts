import { CertificateSigningRequest, type ObjectKey } from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, requeueAfter } from '@orrery/controller';
import type { Host } from '@orrery/runtime';
import { removalTime } from './removal-time.ts';

/** Deletes certificate requests that were answered long enough ago, or that nobody answers. */
@Reconciler({ for: CertificateSigningRequest, name: 'certificatesigningrequest-cleaner-controller' })
export class CertificateCleanerReconciler {
  private readonly requests: Lister<CertificateSigningRequest>;

  constructor(
    informers: Informers,
    private readonly host: Pick<Host, 'clock' | 'real'>,
  ) {
    this.requests = informers.for(CertificateSigningRequest).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const request = this.requests.get(key);
    const now = this.host.clock.now();
    const end = request && removalTime(request, now - (this.host.real?.clock.now() ?? now));
    if (request === undefined || end === undefined || request.metadata.deletionTimestamp !== undefined) return done();
    const left = end - now;
    if (left > 0) return requeueAfter(left);
    // Somebody may have approved it just now: then the server refuses, and it gets its time.
    const { uid, resourceVersion } = request.metadata;
    await api.delete(CertificateSigningRequest, key, { preconditions: { uid, resourceVersion } });
    return done();
  }
}
