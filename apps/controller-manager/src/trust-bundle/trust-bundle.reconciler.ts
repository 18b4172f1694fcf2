import { createHash } from 'node:crypto';
import { ClusterTrustBundle, keyOf, type ObjectKey } from '@orrery/api/objects';
import type { DynamicClient, Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, watch } from '@orrery/controller';

const signerName = 'kubernetes.io/kube-apiserver-serving';
/** The only key: all bundles of the signer are one piece of work. */
const signer: ObjectKey = { namespace: '', name: signerName };

/** Publishes the API server's certificate authority as the one ClusterTrustBundle of its signer. */
@Reconciler({
  watches: [watch(ClusterTrustBundle, ({ spec }) => (spec.signerName === signerName ? [signer] : []))],
  name: 'kube-apiserver-serving-clustertrustbundle-publisher-controller',
})
export class TrustBundleReconciler {
  private readonly bundles: Lister<ClusterTrustBundle>;

  constructor(
    informers: Informers,
    /** PEM. */
    private readonly certificateAuthority: string,
    private readonly discovery: Pick<DynamicClient, 'discover'>,
  ) {
    this.bundles = informers.for(ClusterTrustBundle).lister;
  }

  start(enqueue: (key: ObjectKey) => void): void {
    enqueue(signer);
  }

  async reconcile(_: ObjectKey, { api, signal }: ReconcileContext): Promise<Outcome> {
    const spec = { signerName, trustBundle: this.certificateAuthority };
    const digest = createHash('sha256').update(spec.trustBundle).digest('hex').slice(0, 24);
    const name = `${signerName.replace('/', ':')}:${digest}`;
    const current = this.bundles.get({ namespace: '', name });
    if (current === undefined) {
      if (await this.isServed()) await api.create(ClusterTrustBundle, { metadata: { name }, spec });
    } else if (current.spec.trustBundle !== spec.trustBundle)
      await api.update(ClusterTrustBundle, { ...current, spec });
    // Older bundles go last, so that clients always find one.
    for (const bundle of this.bundles.list()) {
      const isOutdated = bundle.spec.signerName === signerName && bundle.metadata.name !== name;
      if (isOutdated && !signal.aborted) await api.delete(ClusterTrustBundle, keyOf(bundle));
    }
    return done();
  }

  /** Before 1.37, the feature gate can be on while `--runtime-config` leaves the beta API off. */
  private async isServed(): Promise<boolean> {
    const { resources } = await this.discovery.discover();
    return resources.some(
      ({ group, resource }) => group === ClusterTrustBundle.group && resource === ClusterTrustBundle.resource,
    );
  }
}
