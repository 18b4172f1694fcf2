import {
  type ApiObject,
  claimsOfPod,
  PersistentVolumeClaim,
  Pod,
  ResourceClaim,
  resourceClaimsOfPod,
} from '@orrery/api/objects';
import { missingObject, stoppedService } from '../../engine/causes.ts';
import { disabledService } from '../../engine/faults.ts';
import { reportedMissing } from '../../engine/references.ts';
import { type Finding, problem, progressing } from '../../engine/rule.ts';
import { conditionEvidence, conditionOf, lastEvent } from '../../engine/status.ts';
import { idOf, type ObjectId, objectId } from '../../model/object-id.ts';
import { listText } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { graceMs } from '../relations/grace-period.ts';
import { nodeObstacles } from './node-obstacles.ts';
import { rolloutHints, rolloutOf } from './rival-pods.ts';

const symptom = 'cannot be scheduled';
/** What other pods take, and give back when they leave. */
const contention = /Insufficient|Too many pods|free ports|anti-affinity|ReadWriteOncePod/;

/** Of a pod without a node. */
export function unscheduledPod(view: ClusterView, pod: Pod): Finding {
  const waiting = view.ageMs(pod.metadata.creationTimestamp) > graceMs.operation ? problem : progressing;
  const gates = pod.spec.schedulingGates?.map(({ name }) => name) ?? [];
  if (gates.length > 0) {
    return waiting('SchedulingGated', `waits for the removal of its scheduling gate ${listText(gates)}`, {
      fields: ['spec.schedulingGates'],
    });
  }
  const condition = conditionOf(pod, 'PodScheduled');
  if (condition?.status !== 'False' || condition.reason === 'SchedulingGated') return unattempted(view, pod);

  const evidence = conditionEvidence(condition);
  const [reasons = ''] = (condition.message ?? '').split(
    / (?:no new claims to deallocate|still not schedulable|preemption:)/,
  );
  const message = reasons.replace(/\. not found$|[.,]{1,3}$/, '');
  const dependsOn = awaitedClaims(view, pod, message);
  const missing = dependsOn.find((id) => message.includes(`"${id.name}" not found`) && !view.find(id));
  if (missing)
    return problem('Unschedulable', symptom, {
      cause: reportedMissing(view, missing),
      evidence,
      fields: ['spec.volumes', 'spec.resourceClaims'],
    });
  const plain = { evidence, dependsOn, symptom };
  if (/unbound immediate|waiting for|not created yet|" not found|PreBind/.test(message)) {
    return waiting('Unschedulable', `${symptom}: ${message}`, plain);
  }
  const nominated = pod.status.nominatedNodeName;
  if (nominated) return waiting('Preempting', `waits for preempted pods to leave Node ${nominated}`, { evidence });

  const { hints, nodes, neverFits, cause, fields } = nodeObstacles(view, pod, message);
  const isContended = !neverFits && contention.test(message);
  const starting = isContended ? rolloutOf(view, pod)?.starting : undefined;
  const rivals = isContended ? rolloutHints(view, pod) : [];
  const text = cause ? symptom : `${symptom}${message && `: ${[message, ...hints, ...rivals].join('; ')}`}`;
  const isTemporary =
    nodes.length > 0 ||
    lastEvent(view, pod, 'TriggeredScaleUp', 'Nominated') !== undefined ||
    starting !== undefined ||
    (isContended && replacesLeavingPod(view, pod));
  return (isTemporary ? waiting : problem)('Unschedulable', text, {
    ...plain,
    dependsOn: [...dependsOn, ...nodes, ...(starting ? [idOf(starting)] : [])],
    cause,
    fields,
    isSymptom: !message,
  });
}

export function claimIdsOf(pod: Pod): ObjectId[] {
  return claimsOfPod(pod).map(({ namespace, name }) => objectId(PersistentVolumeClaim, namespace, name));
}

/** No scheduler has reported on the pod. It also reports nothing while it waits for a volume to be provisioned. */
function unattempted(view: ClusterView, pod: Pod): Finding {
  const { schedulerName = 'default-scheduler' } = pod.spec;
  const ageMs = view.ageMs(pod.metadata.creationTimestamp);
  const isDefault = schedulerName === 'default-scheduler';
  const cause = isDefault
    ? (ageMs > graceMs.scheduling ? disabledService : stoppedService)(view, 'scheduler')
    : undefined;
  if (cause) return problem('NotScheduled', 'is not scheduled', { cause });
  const dependsOn = claimIdsOf(pod).filter(({ namespace, name }) => {
    const claim = view.get(PersistentVolumeClaim, namespace, name);
    return claim?.status?.phase !== 'Bound' && claim?.metadata.annotations?.['volume.kubernetes.io/selected-node'];
  });
  if (dependsOn.length > 0) return progressing('WaitingForVolume', 'waits for a volume', { dependsOn });
  const failure = lastEvent(view, pod, 'FailedResourceClaimCreation');
  if (failure && !pod.status?.resourceClaimStatuses) return problem(failure.reason, `${symptom}: ${failure.message}`);
  const claim = deviceClaimIdsOf(pod)
    .map((id) => missingObject(view, id))
    .find(Boolean);
  if (claim) return problem('Unschedulable', symptom, { cause: claim, fields: ['spec.resourceClaims'] });
  if (!isDefault) {
    const text = `is not scheduled: its schedulerName is ${schedulerName}, and no such scheduler has reported on it`;
    return (ageMs > graceMs.scheduling ? problem : progressing)('UnknownScheduler', text, {
      fields: ['spec.schedulerName'],
    });
  }
  return (ageMs > graceMs.operation ? problem : progressing)(
    'NotScheduled',
    'waits for the scheduler, which has not reported on it',
    { isSymptom: true },
  );
}

/** Only the claims that the scheduler complains about: another may be pending because it waits for this pod. */
function awaitedClaims(view: ClusterView, pod: Pod, message: string): ObjectId[] {
  if (/resourceclaim|allocate all claims|device class/i.test(message)) return deviceClaimIdsOf(pod);
  const named = claimIdsOf(pod).filter(({ name }) => message.includes(`persistentvolumeclaim "${name}"`));
  if (named.length > 0 || !/unbound immediate|volumes to bind|VolumeBinding|non-existent pv/.test(message))
    return named;
  return claimIdsOf(pod).filter(
    ({ namespace, name }) => view.get(PersistentVolumeClaim, namespace, name)?.status?.phase !== 'Bound',
  );
}

function deviceClaimIdsOf(pod: Pod): ObjectId[] {
  return resourceClaimsOfPod(pod).map(({ namespace, name }) => objectId(ResourceClaim, namespace, name));
}

/** In a rollout, a new pod may need the place of one that is still terminating. */
function replacesLeavingPod(view: ClusterView, pod: Pod): boolean {
  return view.memo(shrinkingWorkloads).has(workloadOf(view, pod));
}

function shrinkingWorkloads(view: ClusterView): Set<ApiObject> {
  const leaving = view.list(Pod).filter(({ metadata }) => metadata.deletionTimestamp);
  return new Set(leaving.map((pod) => workloadOf(view, pod)));
}

function workloadOf(view: ClusterView, pod: Pod): ApiObject {
  const owner = view.controllerOf(pod) ?? pod;
  return view.controllerOf(owner) ?? owner;
}
