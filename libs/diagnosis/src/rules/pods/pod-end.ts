import type { CronJob, Job, Pod, ReplicaSet } from '@orrery/api/objects';
import { advanceRemark, secondsAfter } from '../../engine/advances.ts';
import { type Finding, problem, progressing } from '../../engine/rule.ts';
import { conditionEvidence, conditionOf, eventEvidence, lastEvent } from '../../engine/status.ts';
import { ageText, listText } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { disabledNode, lostNode } from '../nodes/node-rule.ts';
import { graceMs } from '../relations/grace-period.ts';
import { containerExit, recoveryMs } from './container-exit.ts';
import { containersOf } from './pod-container.ts';

export function terminatingPod(view: ClusterView, pod: Pod): Finding {
  const { deletionTimestamp, deletionGracePeriodSeconds = 0, finalizers = [] } = pod.metadata;
  const disruption = conditionOf(pod, 'DisruptionTarget');
  const evidence = conditionEvidence(disruption);
  const hasStopped = !pod.spec.nodeName || deletionGracePeriodSeconds === 0;
  // The rule for finalizers says when they are overdue.
  if (hasStopped && finalizers.length > 0)
    return progressing('Terminating', `is terminating, and waits for the finalizer ${listText(finalizers)}`);
  const lost = lostNode(view, pod, 'is stuck terminating');
  if (lost) return { ...lost, evidence };
  if (isTerminatingOnTime(view, pod)) {
    const why = disruption?.status === 'True' ? ` (${disruption.message ?? disruption.reason})` : '';
    const hook = pod.spec.containers.some(({ lifecycle }) => lifecycle?.preStop) ? 'preStop hook and ' : '';
    return progressing(
      'Terminating',
      `is terminating${why}, with a grace period of ${deletionGracePeriodSeconds}s for its ${hook}containers`,
      { evidence },
    );
  }
  const event = lastEvent(view, pod, 'FailedKillPod');
  if (event) return problem(event.reason, `is stuck terminating: ${event.message}`, { evidence: eventEvidence(event) });
  const text = `is still terminating, ${ageText(view.ageMs(deletionTimestamp))} after its grace period`;
  return problem('Terminating', text, {
    cause: disabledNode(view, pod.spec.nodeName ?? ''),
    isSymptom: true,
    evidence,
  });
}

export function isTerminatingOnTime(view: ClusterView, { metadata: { deletionTimestamp } }: Pod): boolean {
  return Boolean(deletionTimestamp) && view.ageMs(deletionTimestamp) <= graceMs.removal;
}

export function failedPod(view: ClusterView, pod: Pod): Finding {
  return { ...failureOf(view, pod), isPast: isReplaced(view, pod) };
}

/** Whether a failed pod is only a record, because its controller has succeeded without it. */
export function isReplaced(view: ClusterView, pod: Pod): boolean {
  const owner = pod.status?.phase === 'Failed' ? view.controllerOf(pod) : undefined;
  if (owner?.kind === 'Job') return isSettledJob(view, owner as Job);
  if (owner?.kind !== 'ReplicaSet' && owner?.kind !== 'ReplicationController') return false;
  const times = [
    pod.metadata.creationTimestamp,
    ...(pod.status.conditions ?? []).map(({ lastTransitionTime }) => lastTransitionTime),
  ];
  return (owner as ReplicaSet).spec.replicas === 0 || times.every((time) => !time || view.ageMs(time) > recoveryMs);
}

/** A Job that has completed, or whose CronJob has succeeded since. */
export function isSettledJob(view: ClusterView, job: Job): boolean {
  if (conditionOf(job, 'Complete')?.status === 'True') return true;
  const succeededAt = (view.controllerOf(job) as CronJob | undefined)?.status?.lastSuccessfulTime;
  return Boolean(succeededAt) && view.ageMs(succeededAt) < view.ageMs(job.metadata.creationTimestamp);
}

function failureOf(view: ClusterView, pod: Pod): Finding {
  const { reason, message = '' } = pod.status;
  const node = `Node ${pod.spec.nodeName}`;
  if (reason === 'Evicted') return problem(reason, `was evicted from ${node}: ${message}`);
  if (reason === 'DeadlineExceeded') {
    const text = `was stopped after its activeDeadlineSeconds of ${pod.spec.activeDeadlineSeconds}`;
    const remark = advanceRemark(view, {
      field: 'activeDeadlineSeconds',
      atMs: secondsAfter(pod.status.startTime, pod.spec.activeDeadlineSeconds),
      limitsJob: view.controllerOf(pod)?.kind === 'Job',
    });
    return problem(reason, text, { fields: ['spec.activeDeadlineSeconds'], remark });
  }
  if (reason) {
    const verb = message.startsWith('Pod was rejected') ? 'was rejected by' : 'has failed on';
    return problem(reason, `${verb} ${node} (${reason})${message && `: ${message.replace('Pod was rejected: ', '')}`}`);
  }
  const disruption = conditionOf(pod, 'DisruptionTarget');
  if (disruption?.status === 'True')
    return problem(disruption.reason ?? 'Disrupted', `was terminated: ${disruption.message ?? disruption.reason}`);
  const exits = containersOf(pod)
    .filter(({ role }) => role !== 'sidecar')
    .flatMap((container) => containerExit(view, container) ?? []);
  return exits[0] ?? problem('Failed', `has failed${message && `: ${message}`}`, { isSymptom: !message });
}
