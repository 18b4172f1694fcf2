import { type KubernetesRelease, keptFields, Pod, ReplicaSet } from '@orrery/api/objects';
import type { EventRecorder, Informers } from '@orrery/client';
import { Reconciler, watchAdoptable } from '@orrery/controller';
import type { Clock } from '@orrery/runtime';
import { ReplicaManager, type ReplicatedKind } from './replica-manager.ts';

function replicaSets(release: KubernetesRelease): ReplicatedKind<ReplicaSet> {
  return {
    type: ReplicaSet,
    asReplicaSet: (replicaSet) => replicaSet,
    withStatus: (replicaSet, status) => ({
      ...replicaSet,
      status: keptFields(release, 'api.apps.v1.ReplicaSetStatus', status),
    }),
  };
}

/** Keeps `spec.replicas` pods per ReplicaSet. */
@Reconciler({
  for: ReplicaSet,
  owns: [Pod],
  watches: [watchAdoptable(Pod, ReplicaSet)],
  name: 'replicaset-controller',
  concurrency: 32,
})
export class ReplicaSetReconciler extends ReplicaManager<ReplicaSet> {
  constructor(informers: Informers, events: EventRecorder, clock: Clock, release: KubernetesRelease) {
    super(replicaSets(release), informers, events, clock);
  }
}
