import { Pod, ResourceQuota } from '@orrery/api/objects';
import { isPodActive } from '@orrery/controller';
import type { ObjectChange } from '../cluster-model/cluster-simulation.ts';
import { changeOf } from '../cluster-model/stored-objects.ts';
import { quotaKey } from '../cluster-model/topology.ts';
import { type Invariant, isBy, type Observed } from './invariant.ts';

/** No pod is created beyond the quota. As upstream, a recount can undo recent charges whose pods the controller has not seen yet. */
export function podQuota({ objects, disturbances }: Observed): Invariant {
  const chargedAt: number[] = [];
  let undoneMax = 0;
  const account = (change: ObjectChange<ResourceQuota>): void => {
    const added = usedOf(change.object) - usedOf(change.previous);
    if (isBy('resourcequota-controller', change)) {
      const recent = chargedAt.filter((at) => disturbances.isRecent(at)).length;
      undoneMax = Math.min(recent, undoneMax + Math.max(0, -added));
    } else if (added > 0) chargedAt.push(disturbances.now);
  };
  return (change) => {
    if (change.object.metadata.namespace !== quotaKey.namespace) return undefined;
    const ofQuota = changeOf(ResourceQuota, change);
    if (ofQuota) account(ofQuota);
    const hard = objects.get(ResourceQuota, quotaKey)?.spec.hard?.pods;
    if (hard === undefined || changeOf(Pod, change)?.type !== 'ADDED') return undefined;
    const pods = objects.list(Pod, quotaKey.namespace).filter(isPodActive).length;
    return pods > Number(hard) + undoneMax ? `there are ${pods} active pods, and the quota allows ${hard}` : undefined;
  };
}

function usedOf(quota: ResourceQuota | undefined): number {
  return Number(quota?.status?.used?.pods ?? 0);
}
