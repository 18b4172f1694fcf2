import { type ObjectKey, PodCertificateRequest } from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, requeueAfter } from '@orrery/controller';
import { type Clock, type Milliseconds, parseTime } from '@orrery/runtime';

const lifetime: Milliseconds = 15 * 60_000;

/** Deletes old PodCertificateRequests, issued or not: a kubelet that still waits creates a new one. */
@Reconciler({ for: PodCertificateRequest, name: 'podcertificaterequest-cleaner-controller' })
export class PodCertificateCleanerReconciler {
  private readonly requests: Lister<PodCertificateRequest>;

  constructor(
    informers: Informers,
    private readonly clock: Clock,
  ) {
    this.requests = informers.for(PodCertificateRequest).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const metadata = this.requests.get(key)?.metadata;
    if (metadata === undefined || metadata.deletionTimestamp !== undefined) return done();
    const left = (parseTime(metadata.creationTimestamp) ?? 0) + lifetime - this.clock.now();
    if (left > 0) return requeueAfter(left);
    await api.delete(PodCertificateRequest, key, { preconditions: { uid: metadata.uid } });
    return done();
  }
}
