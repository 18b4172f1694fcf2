import type { Pod, StatefulSet, StatefulSetStatus } from '@orrery/api/objects';
import { conditionOf, withCondition } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';
import type { SetRevisions } from './plan-stateful-set.ts';
import { isOfRevision } from './stateful-pod.ts';

const type = 'Progressing';
const inProgress = { type, status: 'True', reason: 'RecreateInProgress' };
const deleting = { ...inProgress, message: 'Deleting old revision pods' };
const creating = { ...inProgress, message: 'Waiting for new-revision pods to be created' };
const completed = { type, status: 'False', reason: 'RecreateCompleted', message: 'All pods recreated successfully' };

/** The `Progressing` condition, which a set has from its first Recreate update. Empty if the conditions stay as they are. */
export function recreateProgress(
  { spec, status: { conditions = [] } }: StatefulSet,
  pods: readonly Pod[],
  { current, update }: SetRevisions,
  isUpdated: boolean,
  now: Milliseconds,
): Pick<StatefulSetStatus, 'conditions'> {
  const wasInProgress = conditionOf(conditions, type)?.reason === inProgress.reason;
  if (spec.updateStrategy?.type !== 'Recreate') {
    // No other strategy would complete it.
    return wasInProgress ? { conditions: conditions.filter((condition) => condition.type !== type) } : {};
  }
  if (pods.some((pod) => !isOfRevision(pod, update))) return { conditions: withCondition(conditions, deleting, now) };
  if (!wasInProgress && current.metadata.name === update.metadata.name) return {};
  return { conditions: withCondition(conditions, isUpdated ? completed : creating, now) };
}
