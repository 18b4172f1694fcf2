import { ConfigMap, type ObjectKey, type Secret, semanticEqual } from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import {
  done,
  type Outcome,
  type ReconcileContext,
  Reconciler,
  requeueAfterShortest,
  select,
  watch,
} from '@orrery/controller';
import type { Clock } from '@orrery/runtime';
import { BootstrapToken, expiryOf, signedData, signingToken } from './bootstrap-token.ts';

const clusterInfo: ObjectKey = { namespace: 'kube-public', name: 'cluster-info' };
const ClusterInfo = select(ConfigMap, {
  fieldSelector: `metadata.namespace=${clusterInfo.namespace},metadata.name=${clusterInfo.name}`,
});

/** Signs the public ConfigMap `cluster-info` with every bootstrap token: who has one can tell whether it is genuine. */
@Reconciler({
  watches: [watch(ClusterInfo, () => [clusterInfo]), watch(BootstrapToken, () => [clusterInfo])],
  name: 'bootstrap-signer-controller',
})
export class BootstrapSignerReconciler {
  private readonly configMaps: Lister<ConfigMap>;
  private readonly secrets: Lister<Secret>;

  constructor(
    informers: Informers,
    private readonly clock: Clock,
  ) {
    this.configMaps = informers.for(ClusterInfo).lister;
    this.secrets = informers.for(BootstrapToken).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const configMap = this.configMaps.get(key);
    if (configMap === undefined) return done();
    const now = this.clock.now();
    const secrets = this.secrets.list();
    const tokens = secrets.flatMap((secret) => signingToken(secret, now) ?? []);
    const data = signedData(configMap.data ?? {}, tokens);
    if (!semanticEqual(data, configMap.data ?? {})) await api.update(ConfigMap, { ...configMap, data });
    const ends = secrets.map((secret) => expiryOf(secret) ?? 0).filter((end) => end > now);
    return requeueAfterShortest(ends.map((end) => end - now));
  }
}
