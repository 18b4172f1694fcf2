import { keyOf, Lease, type ObjectKey, StorageVersion } from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, watch, withCondition } from '@orrery/controller';
import type { Clock, Milliseconds } from '@orrery/runtime';

type Reports = NonNullable<StorageVersion['status']['storageVersions']>;

const leaseNamespace = 'kube-system';

/** Removes from StorageVersions the reports of API servers that have no lease any more, and the object with its last report. */
@Reconciler({
  for: StorageVersion,
  watches: [watch(Lease, versionsAfterLoss)],
  name: 'storageversion-garbage-collector-controller',
})
export class StorageVersionGcReconciler {
  private readonly versions: Lister<StorageVersion>;
  private readonly leases: Lister<Lease>;

  constructor(
    informers: Informers,
    private readonly clock: Clock,
  ) {
    this.versions = informers.for(StorageVersion).lister;
    this.leases = informers.for(Lease).lister;
  }

  async reconcile(key: ObjectKey, { api, signal }: ReconcileContext): Promise<Outcome> {
    const version = this.versions.get(key);
    const reports = version?.status.storageVersions ?? [];
    const living: Reports = [];
    for (const report of reports) {
      const lease = { namespace: leaseNamespace, name: report.apiServerID ?? '' };
      // The lease of a server that has just started may not be in the cache yet.
      if (isOfApiServer(this.leases.get(lease) ?? (await api.get(Lease, lease)))) living.push(report);
    }
    if (version === undefined || living.length === reports.length || signal.aborted) return done();
    const { resourceVersion } = version.metadata;
    if (living.length === 0) await api.delete(StorageVersion, key, { preconditions: { resourceVersion } });
    else await api.updateStatus(StorageVersion, withReports(version, living, this.clock.now()));
    return done();
  }
}

function withReports(version: StorageVersion, storageVersions: Reports, now: Milliseconds): StorageVersion {
  const encodings = new Set(storageVersions.map(({ encodingVersion }) => encodingVersion));
  const [commonEncodingVersion] = encodings.size === 1 ? encodings : [];
  const agreement = commonEncodingVersion
    ? { status: 'True', reason: 'CommonEncodingVersionSet', message: 'Common encoding version set' }
    : { status: 'False', reason: 'CommonEncodingVersionUnset', message: 'Common encoding version unset' };
  const conditions = withCondition(version.status.conditions, { type: 'AllEncodingVersionsEqual', ...agreement }, now);
  return { ...version, status: { storageVersions, commonEncodingVersion, conditions } };
}

function isOfApiServer(lease: Lease | undefined): boolean {
  return lease?.metadata.labels?.['apiserver.kubernetes.io/identity'] === 'kube-apiserver';
}

function versionsAfterLoss(lease: Lease, informers: Informers): ObjectKey[] {
  const isLost = isOfApiServer(lease) && informers.for(Lease).lister.get(keyOf(lease)) === undefined;
  return isLost ? informers.for(StorageVersion).lister.list().map(keyOf) : [];
}
