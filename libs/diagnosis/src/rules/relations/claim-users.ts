import { type ApiObject, claimOfVolume, Pod } from '@orrery/api/objects';
import type { ClusterView } from '../../view/cluster-view.ts';

/** The pods that name a PVC, including terminated ones. */
export function claimUsers(view: ClusterView, { metadata }: ApiObject): readonly Pod[] {
  return view.memo(podsByClaim).get(`${metadata.namespace}/${metadata.name}`) ?? [];
}

function podsByClaim(view: ClusterView): Map<string, Pod[]> {
  const index = new Map<string, Pod[]>();
  for (const pod of view.list(Pod)) {
    if (!Array.isArray(pod.spec?.volumes)) continue;
    for (const volume of pod.spec.volumes) {
      const claim = volume && claimOfVolume(pod, volume);
      if (claim) index.getOrInsert(`${claim.namespace}/${claim.name}`, []).push(pod);
    }
  }
  return index;
}
