import { type ApiObject, Pod, ReplicaSet } from '@orrery/api/objects';
import { stoppedService } from '../../engine/causes.ts';
import { disabledService } from '../../engine/faults.ts';
import { type Finding, healthy, problem, progressing } from '../../engine/rule.ts';
import { conditionEvidence, conditionOf, eventEvidence, lastEvent } from '../../engine/status.ts';
import { idOf, type ObjectId } from '../../model/object-id.ts';
import { counted } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import type { ObjectEvent } from '../../view/object-event.ts';
import { isReplaced, isTerminatingOnTime } from '../pods/pod-end.ts';
import { graceMs } from '../relations/grace-period.ts';
import { explainRejection } from './rejection.ts';

/** For the description of each workload that keeps pods running. */
export const workloadProblems = [
  'failing pods',
  'pods that a quota, a LimitRange, Pod Security or a webhook rejects',
  'no response from the controller manager',
];

export function isActivePod({ metadata, status }: Pod): boolean {
  return !metadata.deletionTimestamp && status?.phase !== 'Failed' && status?.phase !== 'Succeeded';
}

/** `reported` is the count in the workload's status, which lags, but is all there is where pods cannot be listed. */
export function podCount(view: ClusterView, workload: ApiObject, reported = 0): number {
  return view.isListed(Pod, workload.metadata.namespace) ? view.dependents(workload, Pod).length : reported;
}

/** The pods that can explain a workload's state: unready ones first, then ready ones, then those that have ended. */
export function tellingPods(view: ClusterView, workload: ApiObject): ObjectId[] {
  const place = (pod: Pod) => (!isActivePod(pod) ? 2 : Number(conditionOf(pod, 'Ready')?.status === 'True'));
  const pods = view.dependents(workload, Pod).filter((pod) => !isReplaced(view, pod));
  return [0, 1, 2].flatMap((wanted) => pods.filter((pod) => place(pod) === wanted).map(idOf));
}

/** Of a workload that has all its replicas. One of them may still be restarting. */
export function allReady(text: string, dependsOn: readonly ObjectId[]): Finding {
  return healthy('Ready', text, { dependsOn, symptom: 'has a failing pod' });
}

export function readyText(ready: number, desired: number, noun = 'replica'): string {
  return desired === 0 ? 'is scaled to zero' : `has ${ready} of ${counted(desired, noun)} ready`;
}

/** Of a workload whose controller has not seen its current spec. */
export function unobservedSpec(
  view: ClusterView,
  { metadata, status }: ApiObject & { status?: { observedGeneration?: number } },
): Finding[] {
  if ((status?.observedGeneration ?? 0) >= (metadata.generation ?? 0)) return [];
  const cause = disabledService(view, 'controller-manager');
  const isOverdue = !status?.observedGeneration && view.ageMs(metadata.creationTimestamp) > graceMs.controller;
  return [
    (cause || isOverdue ? problem : progressing)('NotReconciled', 'waits for its controller to act on its spec', {
      cause,
      isSymptom: true,
    }),
  ];
}

/** Why a workload that lacks pods, or a CronJob that lacks a Job, does not get them. */
export function creationFailure(view: ClusterView, owner: ApiObject, what: 'Pod' | 'Job' = 'Pod'): Finding[] {
  const symptom = `cannot create a ${what === 'Pod' ? 'pod' : what}`;
  const stopped = stoppedService(view, 'controller-manager');
  if (stopped) return [problem('NotReconciled', symptom, { cause: stopped })];
  const condition = conditionOf(owner, 'ReplicaFailure');
  const last = lastEvent(view, owner, 'FailedCreate');
  const hasSucceededSince = ({ timeMs }: ObjectEvent) =>
    view
      .dependents(owner)
      .some(({ kind, metadata }) => kind === what && view.nowMs - view.ageMs(metadata.creationTimestamp) > timeMs);
  const event = last && !hasSucceededSince(last) ? last : undefined;
  // The condition keeps its first message, even when the error changes.
  const message = event?.message ?? (condition?.reason === 'FailedCreate' ? condition.message : undefined);
  if (!message) return [];

  const { cause, dependsOn, isOutdated, isContended } = explainRejection(
    view,
    owner.metadata.namespace ?? '',
    message,
    owner,
  );
  const evidence = event ? eventEvidence(event) : conditionEvidence(condition);
  if (isOutdated)
    return [
      progressing('Retrying', 'waits for its controller to retry a request that was rejected earlier', { evidence }),
    ];
  if (isContended && hasLeavingPods(view, owner))
    return [progressing('WaitingForQuota', 'waits for old pods to terminate', { cause, evidence })];
  const error = message.replace(
    /^(\(combined from similar events\): )?(Error creating( job)?|[Cc]reate Pod \S+ in StatefulSet \S+ failed error): (\S+ "[^"]*" is forbidden: )?/,
    '',
  );
  return [problem('FailedCreate', cause ? symptom : `${symptom}: ${error}`, { cause, dependsOn, evidence })];
}

/** A ReplicaSet does not wait for its own or its Deployment's terminating pods, which still count against quotas. */
function hasLeavingPods(view: ClusterView, owner: ApiObject): boolean {
  if (owner.kind !== 'ReplicaSet') return false;
  const deployment = view.controllerOf(owner);
  const sets = deployment ? view.dependents(deployment, ReplicaSet) : [owner];
  return sets.some((set) => view.dependents(set, Pod).some((pod) => isTerminatingOnTime(view, pod)));
}
