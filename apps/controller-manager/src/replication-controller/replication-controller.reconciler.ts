import { type LabelSelector, Pod, ReplicationController } from '@orrery/api/objects';
import type { EventRecorder, Informers } from '@orrery/client';
import { Reconciler, watchAdoptable } from '@orrery/controller';
import type { Clock } from '@orrery/runtime';
import { ReplicaManager, type ReplicatedKind } from '../replica-set/replica-manager.ts';

/** A ReplicationController is a ReplicaSet that selects by plain labels and does not count pods that are on their way out. */
const replicationControllers: ReplicatedKind<ReplicationController> = {
  type: ReplicationController,
  asReplicaSet: (controller) => ({
    ...controller,
    spec: { ...controller.spec, selector: selectorOf(controller) },
  }),
  withStatus: (controller, { terminatingReplicas: _terminating, ...status }) => ({ ...controller, status }),
};

/** Keeps `spec.replicas` pods per ReplicationController. */
@Reconciler({
  for: ReplicationController,
  owns: [Pod],
  watches: [watchAdoptable(Pod, ReplicationController, selectorOf)],
  name: 'replicationcontroller-controller',
})
export class ReplicationControllerReconciler extends ReplicaManager<ReplicationController> {
  constructor(informers: Informers, events: EventRecorder, clock: Clock) {
    super(replicationControllers, informers, events, clock);
  }
}

function selectorOf({ spec }: ReplicationController): LabelSelector {
  return { matchLabels: spec.selector ?? {} };
}
