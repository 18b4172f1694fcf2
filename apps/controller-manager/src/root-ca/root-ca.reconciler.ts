import {
  ConfigMap,
  isAlreadyExists,
  isNamespaceTerminating,
  Namespace,
  type ObjectKey,
  semanticEqual,
} from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, select, watch } from '@orrery/controller';

const configMapName = 'kube-root-ca.crt';
const RootCaConfigMap = select(ConfigMap, { fieldSelector: `metadata.name=${configMapName}` });
const annotations = {
  'kubernetes.io/description':
    'Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.',
};

/** Publishes the certificate authority of the API server in every namespace. */
@Reconciler({
  for: Namespace,
  watches: [watch(RootCaConfigMap, ({ metadata }) => [{ namespace: '', name: metadata.namespace ?? '' }])],
  name: 'root-ca-certificate-publisher-controller',
})
export class RootCaReconciler {
  private readonly namespaces: Lister<Namespace>;
  private readonly configMaps: Lister<ConfigMap>;

  constructor(
    informers: Informers,
    /** PEM. */
    private readonly certificateAuthority: string,
  ) {
    this.namespaces = informers.for(Namespace).lister;
    this.configMaps = informers.for(RootCaConfigMap).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const namespace = this.namespaces.get(key);
    if (namespace === undefined || namespace.metadata.deletionTimestamp !== undefined) return done();
    const data = { 'ca.crt': this.certificateAuthority };
    const current = this.configMaps.get({ namespace: key.name, name: configMapName });
    if (current !== undefined) {
      const metadata = { ...current.metadata, annotations: { ...annotations, ...current.metadata.annotations } };
      const wanted = { ...current, metadata, data };
      if (!semanticEqual(current, wanted)) await api.update(ConfigMap, wanted);
      return done();
    }
    try {
      await api.create(ConfigMap, { metadata: { name: configMapName, namespace: key.name, annotations }, data });
    } catch (error) {
      if (!isAlreadyExists(error) && !isNamespaceTerminating(error)) throw error;
    }
    return done();
  }
}
