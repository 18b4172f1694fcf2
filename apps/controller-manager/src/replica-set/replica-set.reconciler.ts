import { type KubernetesRelease, keptFields, type ObjectKey, Pod, ReplicaSet } from '@orrery/api/objects';
import type { EventRecorder, Informers } from '@orrery/client';
import { type Outcome, type ReconcileContext, Reconciler, watchAdoptable } from '@orrery/controller';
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
export class ReplicaSetReconciler {
  private readonly manager: ReplicaManager<ReplicaSet>;

  constructor(informers: Informers, events: EventRecorder, clock: Clock, release: KubernetesRelease) {
    this.manager = new ReplicaManager(replicaSets(release), informers, events, clock);
  }

  start(_enqueue: unknown, signal: AbortSignal): void {
    this.manager.start(signal);
  }

  reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    return this.manager.reconcile(key, context);
  }
}
