import {
  type ApiObject,
  CronJob,
  CronScheduleError,
  isKnownTimeZone,
  Job,
  nextCronTime,
  Pod,
  parseCronSchedule,
} from '@orrery/api/objects';
import { formatTime, parseTime } from '@orrery/runtime';
import { advanceRemark, secondsAfter } from '../../engine/advances.ts';
import {
  type DescribedRule,
  type Finding,
  healthy,
  problem,
  progressing,
  ruleFor,
  unknown,
} from '../../engine/rule.ts';
import { conditionEvidence, conditionOf, eventEvidence, lastEvent, type StatusCondition } from '../../engine/status.ts';
import { idOf } from '../../model/object-id.ts';
import { ageText, counted } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { lastFailureOf } from '../pods/deleted-pod.ts';
import { isSettledJob } from '../pods/pod-end.ts';
import { graceMs } from '../relations/grace-period.ts';
import { creationFailure } from './controlled-pods.ts';

export const jobRules: readonly DescribedRule[] = [
  ruleFor(
    Job,
    {
      problems: ['failing or rejected pods', '`backoffLimit`, `activeDeadlineSeconds` and other failures'],
      notes: ['suspension', 'another controller in `managedBy`'],
    },
    checkJob,
  ),
  ruleFor(
    CronJob,
    {
      problems: ['an invalid schedule or time zone', 'a failing or rejected Job', 'a missed `startingDeadlineSeconds`'],
      notes: ['suspension', 'a schedule that no date matches', 'a late run'],
    },
    checkCronJob,
  ),
];

function checkJob(job: Job, view: ClusterView): Finding | Finding[] {
  if (job.metadata.deletionTimestamp) return [];
  if (trueCondition(job, 'Complete', 'SuccessCriteriaMet')) return healthy('Complete', 'has completed');
  const failure = trueCondition(job, 'Failed', 'FailureTarget');
  if (failure)
    return { ...failedJob(view, job, failure), evidence: conditionEvidence(failure), isPast: isSettledJob(view, job) };
  const { suspend, parallelism = 1, completions, managedBy = 'kubernetes.io/job-controller' } = job.spec;
  if (suspend) return healthy('Suspended', 'is suspended (spec.suspend), so it runs no pods');
  if (parallelism === 0) return healthy('Suspended', 'has parallelism 0, so it runs no pods');
  if (managedBy !== 'kubernetes.io/job-controller')
    return unknown('ManagedElsewhere', `has not completed, and is managed by ${managedBy}`);
  const { active = 0, succeeded = 0 } = job.status ?? {};
  const wanted =
    completions === undefined ? (succeeded > 0 ? 0 : parallelism) : Math.min(parallelism, completions - succeeded);
  const age = job.status?.startTime ? ` after ${ageText(view.ageMs(job.status.startTime))}` : '';
  const text = `has not completed${age}, with ${counted(active, 'active pod')} and ${succeeded} succeeded`;
  // A pod that has failed is no problem of the Job while its successor runs.
  const pods = view.dependents(job, Pod).filter((pod) => active === 0 || pod.status?.phase !== 'Failed');
  const dependsOn = newestFirst(pods).map(idOf);
  return [
    ...(active < wanted ? creationFailure(view, job) : []),
    progressing('Running', text, { dependsOn, symptom: 'has not completed' }),
  ];
}

function failedJob(view: ClusterView, job: Job, { reason = 'Failed', message }: StatusCondition): Finding {
  const last = view.observations.deletedJobPods?.get(job.metadata.uid);
  const failure = last && !view.find(idOf(last)) ? lastFailureOf(view, last) : undefined;
  if (reason === 'DeadlineExceeded') {
    const text = `has failed: it did not complete within its activeDeadlineSeconds of ${job.spec.activeDeadlineSeconds}`;
    const remark = advanceRemark(view, {
      field: 'activeDeadlineSeconds',
      atMs: secondsAfter(job.status?.startTime, job.spec.activeDeadlineSeconds),
      limitsJob: !failure,
    });
    const details = { fields: ['spec.activeDeadlineSeconds'], remark };
    return problem(reason, failure ? `${text}; ${failure.text}` : text, details);
  }
  const dependsOn = newestFirst(view.dependents(job, Pod))
    .filter(({ status }) => status?.phase === 'Failed')
    .map(idOf);
  const symptom =
    reason === 'BackoffLimitExceeded'
      ? `has failed at its backoffLimit of ${job.spec.backoffLimit}`
      : `has failed (${reason})`;
  if (reason !== 'BackoffLimitExceeded')
    return problem(reason, `${symptom}${message ? `: ${message}` : ''}`, { dependsOn, symptom });
  if (failure) return problem(failure.reason, `${symptom}: ${failure.text}`, { dependsOn, symptom });
  const isOnFailure = job.spec.template.spec?.restartPolicy === 'OnFailure';
  const text = `${symptom}: its pods kept failing${isOnFailure ? ', and with restartPolicy OnFailure they are deleted with their logs' : ''}`;
  return problem(reason, text, { dependsOn, symptom, isSymptom: true });
}

function checkCronJob(cronJob: CronJob, view: ClusterView): Finding | Finding[] {
  if (cronJob.metadata.deletionTimestamp) return [];
  const { suspend, schedule, timeZone } = cronJob.spec;
  if (suspend) return healthy('Suspended', 'is suspended (spec.suspend), so it starts no Jobs');
  if (timeZone && !isKnownTimeZone(timeZone))
    return problem('UnknownTimeZone', `has the unknown timeZone ${timeZone}`, { fields: ['spec.timeZone'] });
  let dueMs: number | undefined;
  try {
    const lastMs = view.nowMs - view.ageMs(cronJob.status?.lastScheduleTime ?? cronJob.metadata.creationTimestamp);
    dueMs = nextCronTime(parseCronSchedule(schedule), lastMs, timeZone);
  } catch (error) {
    if (!(error instanceof CronScheduleError)) throw error;
    return problem('InvalidSchedule', `has the invalid schedule "${schedule}": ${error.message}`, {
      fields: ['spec.schedule'],
    });
  }
  const jobs = newestFirst(view.dependents(cronJob, Job));
  const running = jobs.filter((job) => !trueCondition(job, 'Complete', 'Failed'));
  const finished = jobs.find((job) => trueCondition(job, 'Complete', 'Failed'));
  const dependsOn = [...running, ...(finished && !isSettledJob(view, finished) ? [finished] : [])].map(idOf);
  // An impossible date is the usual way to keep a CronJob as a template for manual runs.
  const text =
    dueMs === undefined
      ? `never runs: no date matches its schedule "${schedule}"`
      : `is next due at ${formatTime(dueMs)} ("${schedule}")`;
  const state = healthy('Scheduled', text, { dependsOn, symptom: 'has a failing Job' });
  return dueMs === undefined || dueMs > view.nowMs ? state : [missedRun(view, cronJob, dueMs, running[0]), state];
}

function missedRun(view: ClusterView, cronJob: CronJob, dueMs: number, running: Job | undefined): Finding {
  const { concurrencyPolicy, startingDeadlineSeconds } = cronJob.spec;
  const missed = `has not started the run of ${formatTime(dueMs)}`;
  if (running && concurrencyPolicy === 'Forbid') {
    return progressing(
      'JobAlreadyActive',
      `${missed}: its concurrencyPolicy is Forbid, and Job ${running.metadata.name} is still active`,
      { dependsOn: [idOf(running)], symptom: 'starts no Job while one is active (its concurrencyPolicy is Forbid)' },
    );
  }
  const [failure] = creationFailure(view, cronJob, 'Job');
  if (failure) return failure;
  if (view.nowMs - dueMs <= graceMs.controller) return progressing('Due', `${missed} yet`);
  // It may have been suspended then, or its controller may use another time zone.
  if (startingDeadlineSeconds === undefined) return unknown('MissedSchedule', missed);
  const event = lastEvent(view, cronJob, 'MissSchedule');
  const remark = advanceRemark(view, {
    field: 'startingDeadlineSeconds',
    atMs: dueMs + startingDeadlineSeconds * 1_000,
    limitsJob: concurrencyPolicy === 'Forbid',
  });
  const details = { evidence: eventEvidence(event), fields: ['spec.startingDeadlineSeconds'], remark };
  return (event && event.timeMs >= dueMs ? problem : unknown)(
    'MissedSchedule',
    `${missed} within its startingDeadlineSeconds of ${startingDeadlineSeconds}`,
    details,
  );
}

function trueCondition(job: Job, ...types: string[]): StatusCondition | undefined {
  return types.map((type) => conditionOf(job, type)).find((condition) => condition?.status === 'True');
}

function newestFirst<T extends ApiObject>(objects: readonly T[]): T[] {
  const createdMs = ({ metadata }: T) => parseTime(metadata.creationTimestamp ?? '') ?? 0;
  return objects.toSorted((one, other) => createdMs(other) - createdMs(one));
}
