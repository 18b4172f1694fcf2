import {
  CronJob,
  type CronJobStatus,
  type CronSchedule,
  CronScheduleError,
  type Draft,
  isAlreadyExists,
  isKnownTimeZone,
  Job,
  keyOf,
  type ObjectKey,
  parseCronSchedule,
  semanticEqual,
} from '@orrery/api/objects';
import { controllerReference, type EventRecorder, type Informers, isControlledBy, type Lister } from '@orrery/client';
import {
  conditionOf,
  done,
  isConditionTrue,
  type Outcome,
  type ReconcileContext,
  Reconciler,
  requeueAfter,
} from '@orrery/controller';
import { type Clock, errorMessage, formatTime, type Milliseconds, parseTime } from '@orrery/runtime';
import { type Histogram, MetricsRegistry } from '@orrery/service';
import { isFinished } from '../job/job-end.ts';
import { dueTime } from './due-time.ts';

/** Added to the next time, so that clocks that differ a little do not make a run that comes too early. */
const padding: Milliseconds = 100;
const scheduledAnnotation = 'batch.kubernetes.io/cronjob-scheduled-timestamp';

/** Seconds: upstream's. */
const skewBuckets = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512];

/** Starts a Job whenever its schedule says so, and keeps the last few. */
@Reconciler({ for: CronJob, owns: [Job], name: 'cronjob-controller' })
export class CronJobReconciler {
  private readonly cronJobs: Lister<CronJob>;
  private readonly jobs: Lister<Job>;
  private readonly skew: Histogram;

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
    registry = new MetricsRegistry(),
  ) {
    this.skew = registry
      .histogram({
        name: 'cronjob_controller_job_creation_skew_duration_seconds',
        help: 'Time between when a cronjob is scheduled to be run, and when the corresponding job is created',
        buckets: skewBuckets,
      })
      .of();
    this.cronJobs = informers.for(CronJob).lister;
    this.jobs = informers.for(Job).lister;
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const cronJob = this.cronJobs.get(key);
    if (cronJob === undefined) return done();
    const jobs = this.jobs.ownedBy(cronJob);
    const seen = this.statusAfter(cronJob, jobs);
    const { status, wait } = await this.startDue({ ...cronJob, status: seen }, jobs, context);
    if (context.signal.aborted) return done();
    await this.removeOld(cronJob, jobs, context);
    if (!semanticEqual(status, cronJob.status)) await context.api.updateStatus(CronJob, { ...cronJob, status });
    return wait === undefined ? done() : requeueAfter(wait);
  }

  /** The jobs that still run, the last one that was due, and the last success. */
  private statusAfter(cronJob: CronJob, jobs: readonly Job[]): CronJobStatus {
    const { active: known = [], lastScheduleTime = '' } = cronJob.status;
    const missing = jobs.filter((job) => !isFinished(job) && !known.some(({ uid }) => uid === job.metadata.uid));
    // Begun by a controller that could not write it down any more.
    const forgotten = missing.filter((job) => scheduledAt(job) !== undefined);
    for (const { metadata } of missing.filter((job) => !forgotten.includes(job))) {
      const message = `Saw a job that the controller did not create or forgot: ${metadata.name}`;
      this.events.event(cronJob, 'Warning', 'UnexpectedJob', message);
    }
    const active = [...known, ...forgotten.map(referenceTo)];
    const byUid = new Map(jobs.map((job) => [job.metadata.uid, job]));
    const running = active.filter(({ uid, name }) => {
      const job = byUid.get(uid ?? '');
      if (job !== undefined && !isFinished(job)) return true;
      if (job === undefined) this.events.event(cronJob, 'Normal', 'MissingJob', `Active job went missing: ${name}`);
      else {
        const condition = isConditionTrue(job.status.conditions, 'Complete') ? 'Complete' : 'Failed';
        const message = `Saw completed job: ${name}, condition: ${condition}`;
        this.events.event(cronJob, 'Normal', 'SawCompletedJob', message);
      }
      return false;
    });
    const successes = jobs.flatMap(({ status }) =>
      isConditionTrue(status.conditions, 'Complete') ? (status.completionTime ?? []) : [],
    );
    const lastSuccessfulTime = [...successes, cronJob.status.lastSuccessfulTime ?? ''].sort().at(-1) || undefined;
    return {
      ...cronJob.status,
      active: running.length === 0 ? undefined : running,
      lastScheduleTime: [lastScheduleTime, ...jobs.map((job) => scheduledAt(job) ?? '')].sort().at(-1) || undefined,
      lastSuccessfulTime,
    };
  }

  private async startDue(
    cronJob: CronJob,
    jobs: readonly Job[],
    context: ReconcileContext,
  ): Promise<{ status: CronJobStatus; wait?: Milliseconds }> {
    const { spec, status, metadata } = cronJob;
    const schedule = metadata.deletionTimestamp || spec.suspend ? undefined : this.scheduleOf(cronJob);
    if (schedule === undefined) return { status };
    const now = this.clock.now();
    const { due, next, hasMissedMany } = dueTime(cronJob, schedule, now);
    if (due === undefined && next === undefined) {
      const message = `invalid schedule: ${spec.schedule} : time difference between two schedules is less than 1 second`;
      this.events.event(cronJob, 'Warning', 'InvalidSchedule', message);
    }
    const later = next === undefined ? {} : { wait: next + padding - now };
    if (due === undefined) return { status, ...later };
    if (hasMissedMany) {
      const advice = 'Set or decrease .spec.startingDeadlineSeconds or check clock skew';
      this.events.event(cronJob, 'Warning', 'TooManyMissedTimes', `too many missed start times. ${advice}`);
    }
    const active = status.active ?? [];
    const name = `${metadata.name}-${Math.floor(due / 60_000)}`;
    if (active.some((job) => job.name === name)) return { status, ...later };
    if (spec.concurrencyPolicy === 'Forbid' && active.length > 0) {
      const message = 'Not starting job because prior execution is running and concurrency policy is Forbid';
      this.events.event(cronJob, 'Normal', 'JobAlreadyActive', message);
      return { status, ...later };
    }
    const isReplaced = spec.concurrencyPolicy === 'Replace';
    if (isReplaced) {
      const running = jobs.filter((job) => active.some(({ uid }) => uid === job.metadata.uid));
      for (const job of running) await this.deleteJob(cronJob, job, context);
    }
    if (context.signal.aborted) return { status };

    const job = await this.createJob(cronJob, jobFrom(cronJob, name, due, schedule.timeZone), context);
    if (job === undefined) return { status, ...later };
    this.skew.observe((this.clock.now() - due) / 1_000);
    const others = isReplaced ? [] : active;
    return {
      status: { ...status, active: [...others, referenceTo(job)], lastScheduleTime: formatTime(due) },
      ...later,
    };
  }

  /** `undefined`, and an event, for a schedule that no version of the API server would take now. */
  private scheduleOf(cronJob: CronJob): CronSchedule | undefined {
    const { schedule, timeZone } = cronJob.spec;
    if (timeZone !== undefined && !isKnownTimeZone(timeZone)) {
      const message = `invalid timeZone: "${timeZone}": unknown time zone ${timeZone}`;
      this.events.event(cronJob, 'Warning', 'UnknownTimeZone', message);
      return undefined;
    }
    try {
      return parseCronSchedule(schedule);
    } catch (error) {
      if (!(error instanceof CronScheduleError)) throw error;
      const message = `unparseable schedule: "${schedule}" : ${error.message}`;
      this.events.event(cronJob, 'Warning', 'UnparseableSchedule', message);
      return undefined;
    }
  }

  /** The job of that time, also where an earlier run has made it and could not write it down. `undefined`: somebody else has one of the name. */
  private async createJob(cronJob: CronJob, draft: Draft<Job>, { api }: ReconcileContext): Promise<Job | undefined> {
    try {
      const job = await api.create(Job, draft);
      this.events.event(cronJob, 'Normal', 'SuccessfulCreate', `Created job ${job.metadata.name}`);
      return job;
    } catch (error) {
      if (isAlreadyExists(error)) {
        const existing = await api.get(Job, { namespace: '', name: '', ...draft.metadata });
        return existing !== undefined && isControlledBy(existing, cronJob) ? existing : undefined;
      }
      this.events.event(cronJob, 'Warning', 'FailedCreate', `Error creating job: ${errorMessage(error)}`);
      throw error;
    }
  }

  private async removeOld(cronJob: CronJob, jobs: readonly Job[], context: ReconcileContext): Promise<void> {
    const limits = { Complete: cronJob.spec.successfulJobsHistoryLimit, Failed: cronJob.spec.failedJobsHistoryLimit };
    for (const [type, limit] of Object.entries(limits)) {
      if (limit === undefined) continue;
      const ended = jobs
        .filter(
          ({ metadata, status }) =>
            conditionOf(status.conditions, type)?.status === 'True' && !metadata.deletionTimestamp,
        )
        .sort((a, b) => (startKey(a) < startKey(b) ? -1 : 1));
      for (const job of ended.slice(0, Math.max(0, ended.length - limit))) {
        if (context.signal.aborted) return;
        await this.deleteJob(cronJob, job, context);
      }
    }
  }

  private async deleteJob(cronJob: CronJob, job: Job, { api }: ReconcileContext): Promise<void> {
    try {
      const { uid } = job.metadata;
      await api.delete(Job, keyOf(job), { propagationPolicy: 'Background', preconditions: { uid } });
      this.events.event(cronJob, 'Normal', 'SuccessfulDelete', `Deleted job ${job.metadata.name}`);
    } catch (error) {
      this.events.event(cronJob, 'Warning', 'FailedDelete', `Deleted job: ${errorMessage(error)}`);
      throw error;
    }
  }
}

function referenceTo({ apiVersion, kind, metadata }: Job): NonNullable<CronJobStatus['active']>[number] {
  const { namespace, name, uid, resourceVersion } = metadata;
  return { apiVersion, kind, namespace, name, uid, resourceVersion };
}

/** The time that a job was made for; `undefined` for one that a person has made. */
function scheduledAt({ metadata }: Job): string | undefined {
  const time = parseTime(metadata.annotations?.[scheduledAnnotation] ?? '');
  return time === undefined ? undefined : formatTime(time);
}

function jobFrom(cronJob: CronJob, name: string, due: Milliseconds, scheduleZone: string | undefined): Draft<Job> {
  const { metadata, spec } = cronJob.spec.jobTemplate;
  const annotations = {
    ...metadata?.annotations,
    [scheduledAnnotation]: localTimestamp(due, cronJob.spec.timeZone ?? scheduleZone),
  };
  return {
    metadata: {
      name,
      namespace: cronJob.metadata.namespace,
      ...(metadata?.labels && { labels: metadata.labels }),
      annotations,
      ownerReferences: [controllerReference(cronJob)],
    },
    spec: spec as Job['spec'],
  };
}

/** RFC 3339 with the zone's own offset. */
function localTimestamp(time: Milliseconds, timeZone = 'UTC'): string {
  const options = { timeZone, dateStyle: 'short', timeStyle: 'medium' } as const;
  const local = new Intl.DateTimeFormat('sv-SE', options).format(time).replace(' ', 'T');
  const offset = Math.round(((parseTime(`${local}Z`) ?? time) - time) / 60_000);
  if (offset === 0) return `${local}Z`;
  const two = (value: number) => String(Math.trunc(Math.abs(value))).padStart(2, '0');
  return `${local}${offset < 0 ? '-' : '+'}${two(offset / 60)}:${two(offset % 60)}`;
}

/** Those that never began come last. */
function startKey({ metadata, status }: Job): string {
  return `${status.startTime ?? '~'} ${metadata.name}`;
}
