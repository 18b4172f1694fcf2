import {
  isNotFound,
  isStaleWrite,
  Job,
  type JobStatus,
  type KubernetesRelease,
  keyOf,
  keyText,
  type ObjectKey,
  Pod,
  semanticEqual,
} from '@orrery/api/objects';
import { controllerOf, type EventRecorder, type Informers, type Lister } from '@orrery/client';
import {
  done,
  isPodReady,
  type Outcome,
  OwnedObjects,
  type ReconcileContext,
  Reconciler,
  requeueAfter,
  requeueAfterShortest,
  watch,
  watchAdoptable,
} from '@orrery/controller';
import { type Clock, forEachBounded, formatTime, type Milliseconds } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import { ManagePodsError, PodControl, type PodFailure } from '../pod-control/pod-control.ts';
import { countPods, settleCounts } from './count-pods.ts';
import { type FailureStreak, noFailures, streakAfter } from './job-back-off.ts';
import { completion, deadlineIn, isFinished, type JobEnd, jobEnd, withJobCondition } from './job-end.ts';
import { JobMetrics, type JobSync } from './job-metrics.ts';
import { isIndexed, isTracked, trackingFinalizer } from './job-pod.ts';
import { planJobPods } from './plan-job-pods.ts';
import { type PodTally, tallyPods } from './tally-pods.ts';

const ownName = 'kubernetes.io/job-controller';
/** Pods that are let go at once. */
const requestsMax = 64;
/** Pause until the cache is looked at again that still shows what this controller has changed. */
const lagPause: Milliseconds = 1000;
/** A run looks at all pods of the Job, so it rests a millisecond for each before it looks again: pods that end meanwhile are counted together. */
const longestRest: Milliseconds = 1000;

/** What a controller remembers of a Job between two runs; a new one begins without. */
interface Memory {
  readonly streak: FailureStreak;
  /** Pods without finalizer by our own doing. To count them again, because a cache lags, would be wrong. */
  readonly released: ReadonlySet<string>;
  /** Not to be looked at again before. */
  readonly restsUntil: Milliseconds;
}

const blank: Memory = { streak: noFailures, released: new Set(), restsUntil: Number.NEGATIVE_INFINITY };

/** What the run has made of the Job's pods. */
interface ManagedPods {
  readonly active: number;
  readonly ready: number;
  readonly terminating: number;
  readonly failure?: PodFailure;
  readonly delay?: Milliseconds;
}

/** Runs pods until enough of them have succeeded, and counts each once. A key is that of a Job, or of a pod whose Job has ended or is gone. */
@Reconciler({
  for: Job,
  owns: [Pod],
  watches: [
    watchAdoptable(Pod, Job),
    watch(Job, podsLeftBehind),
    watch(Pod, (pod, informers) => (isAbandoned(pod, informers.for(Job).lister) ? [keyOf(pod)] : [])),
  ],
  name: 'job-controller',
})
export class JobReconciler {
  private readonly jobs: Lister<Job>;
  private readonly pods: Lister<Pod>;
  private readonly ownPods: OwnedObjects<Pod>;
  private readonly podControl: PodControl;
  private readonly metrics: JobMetrics;
  private readonly memories = new Map<string, Memory>();

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
    private readonly release: KubernetesRelease,
    registry = new MetricsRegistry(),
  ) {
    this.metrics = new JobMetrics(registry, clock);
    this.jobs = informers.for(Job).lister;
    this.pods = informers.for(Pod).lister;
    this.ownPods = new OwnedObjects(informers, Pod, Job, trackingFinalizer);
    this.podControl = new PodControl(events);
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const abandoned = this.pods.get(key);
    if (abandoned !== undefined && isAbandoned(abandoned, this.jobs)) await release(abandoned, context);

    const job = this.jobs.get(key);
    if (job === undefined || isFinished(job)) this.memories.delete(keyText(key));
    if (job === undefined || isFinished(job) || isManagedElsewhere(job)) return done();
    const { streak, released, restsUntil } = this.memories.get(keyText(key)) ?? blank;
    const rest = restsUntil - this.clock.monotonic();
    if (rest > 0) return requeueAfter(rest);
    const pods = await this.ownPods.claim(context.api, job, job.spec.selector ?? {});
    if (pods.some((pod) => isTracked(pod) && released.has(pod.metadata.uid))) return requeueAfter(lagPause);
    return this.metrics.counted(job, (sync) => this.advance(job, tallyPods(job, pods), streak, context, sync));
  }

  private async advance(
    job: Job,
    tally: PodTally,
    before: FailureStreak,
    context: ReconcileContext,
    sync: JobSync,
  ): Promise<Outcome> {
    const now = this.clock.now();
    const streak = streakAfter(before, tally.newlySucceeded, tally.newlyFailed);
    const ending = jobEnd(job, tally, now);
    sync.action = ending ? 'pods_deleted' : 'tracking';
    const managed = ending
      ? await this.deleteActive(job, tally, context)
      : await this.managePods(job, tally, streak, context, sync);
    if (context.signal.aborted) return done();

    const end = managed.failure ? undefined : (ending ?? completion(job, tally.succeeded, managed.active));
    const started = startedStatus(job, now);
    const status = ending || end ? started : this.withSuspension(job, started, now);
    const { active, ready, terminating } = managed;
    await this.count(job, { ...status, active: active || undefined, ready, terminating }, tally, end, streak, context);
    if (managed.failure) throw new ManagePodsError(managed.failure);
    const delays = [managed.delay, deadlineIn(job, status, now)].filter((delay) => delay !== undefined && delay > 0);
    return end ? done() : requeueAfterShortest(delays);
  }

  /** The Job has its end: what still runs is stopped, and goes once it is counted. */
  private async deleteActive(
    job: Job,
    { active, terminating }: PodTally,
    context: ReconcileContext,
  ): Promise<ManagedPods> {
    const { count, failure } = await this.podControl.delete(job, active, context);
    return { active: active.length - count, ready: 0, terminating: terminating.length + count, failure };
  }

  private async managePods(
    job: Job,
    tally: PodTally,
    streak: FailureStreak,
    context: ReconcileContext,
    sync: JobSync,
  ): Promise<ManagedPods> {
    const { active } = tally;
    const terminating = tally.terminating.length;
    const ready = active.filter(isPodReady).length;
    const unchanged = { active: active.length, ready, terminating };
    if (job.metadata.deletionTimestamp !== undefined) return unchanged;
    const plan = planJobPods(job, tally, streak, this.clock.now());
    switch (plan.step) {
      case 'none':
        return unchanged;
      case 'wait':
        return { ...unchanged, delay: plan.delay };
      case 'create': {
        sync.action = 'pods_created';
        const { count, failure } = await this.podControl.create(job, plan.drafts, context);
        return { ...unchanged, active: active.length + count, failure };
      }
      case 'delete': {
        sync.action = 'pods_deleted';
        // These are no failures of the Job: let go first, they are not counted.
        await forEachBounded(plan.pods, requestsMax, (pod) => release(pod, context));
        const { count, failure } = await this.podControl.delete(job, plan.pods, context);
        const deletedReady = plan.pods.slice(0, count).filter(isPodReady).length;
        return {
          active: active.length - count,
          ready: ready - deletedReady,
          terminating: terminating + count,
          failure,
        };
      }
      default:
        return plan satisfies never;
    }
  }

  private withSuspension(job: Job, status: JobStatus, now: Milliseconds): JobStatus {
    if (job.metadata.deletionTimestamp !== undefined) return status;
    const condition = job.spec.suspend
      ? { type: 'Suspended', status: 'True', reason: 'JobSuspended', message: 'Job suspended' }
      : { type: 'Suspended', status: 'False', reason: 'JobResumed', message: 'Job resumed' };
    const next = withJobCondition(status, condition, now);
    if (next === status) return status;
    this.events.event(job, 'Normal', job.spec.suspend ? 'Suspended' : 'Resumed', condition.message);
    if (job.spec.suspend && !this.release.has('MutableSchedulingDirectivesForSuspendedJobs')) return next;
    // The time that a Job may be active for begins anew with it.
    return { ...next, startTime: job.spec.suspend ? undefined : formatTime(now) };
  }

  /**
   * Counts what has ended: writes down which pods will be let go, lets them go, and then turns them into numbers. Killed in between, the next
   * run finds by that list what is counted already.
   */
  private async count(
    job: Job,
    before: JobStatus,
    tally: PodTally,
    end: JobEnd | undefined,
    streak: FailureStreak,
    context: ReconcileContext,
  ): Promise<void> {
    const now = this.clock.now();
    const held = new Set(tally.pods.filter(isTracked).map(({ metadata }) => metadata.uid));
    const counted = countPods(job, settleCounts(job, before, held), tally, end);
    const written = await this.writeStatus(job, withEndCondition(counted.status, end, now), context);
    const released = new Set<string>();
    const restsUntil = this.clock.monotonic() + Math.min(tally.pods.length, longestRest);
    this.memories.set(keyText(keyOf(job)), { streak, released, restsUntil });
    if (context.signal.aborted) return;

    try {
      await forEachBounded(counted.release, requestsMax, async (pod) => {
        await release(pod, context);
        released.add(pod.metadata.uid);
        held.delete(pod.metadata.uid);
      });
    } finally {
      if (!context.signal.aborted) await this.settle(written, held, counted.isPartial ? undefined : end, context);
    }
  }

  private async settle(
    job: Job,
    held: ReadonlySet<string>,
    end: JobEnd | undefined,
    context: ReconcileContext,
  ): Promise<void> {
    const status = settleCounts(job, job.status, held);
    const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
    const isOver = end !== undefined && succeeded.length + failed.length === 0 && !status.terminating && !status.active;
    if (!isOver) {
      await this.writeStatus(job, status, context);
      return;
    }
    const now = this.clock.now();
    const { reason, message } = end;
    const type = end.succeeds ? 'Complete' : 'Failed';
    // A Job may end while it is suspended, where it is made smaller; one that has ended has also begun.
    const begun = { ...status, startTime: status.startTime ?? formatTime(now) };
    const finished = withJobCondition(begun, { type, status: 'True', reason, message }, now);
    await this.writeStatus(job, end.succeeds ? { ...finished, completionTime: formatTime(now) } : finished, context);
    this.metrics.finished(job, end);
    this.tellEnd(job, status, end);
  }

  private tellEnd(job: Job, { succeeded = 0 }: JobStatus, { succeeds, reason, message }: JobEnd): void {
    if (!succeeds) {
      this.events.event(job, 'Warning', reason, message);
      return;
    }
    if (!isIndexed(job) && succeeded > (job.spec.completions ?? succeeded)) {
      const text = 'Too many succeeded pods running after completion count reached';
      this.events.event(job, 'Warning', 'TooManySucceededPods', text);
    }
    this.events.event(job, 'Normal', 'Completed', 'Job completed');
  }

  private async writeStatus(job: Job, status: JobStatus, { api }: ReconcileContext): Promise<Job> {
    if (semanticEqual(job.status, status)) return job;
    const written = await api.updateStatus(Job, { ...job, status });
    this.metrics.written(job, status);
    return written;
  }
}

function startedStatus({ spec, status }: Job, now: Milliseconds): JobStatus {
  return status.startTime === undefined && !spec.suspend ? { ...status, startTime: formatTime(now) } : status;
}

function withEndCondition(status: JobStatus, end: JobEnd | undefined, now: Milliseconds): JobStatus {
  if (end === undefined) return status;
  const { succeeds, reason, message } = end;
  const type = succeeds ? 'SuccessCriteriaMet' : 'FailureTarget';
  return withJobCondition(status, { type, status: 'True', reason, message }, now);
}

/** Another controller runs this Job, and ours keeps its hands off. */
function isManagedElsewhere({ spec }: Job): boolean {
  return spec.managedBy !== undefined && spec.managedBy !== ownName;
}

/** The pod waits to be counted, and no Job will. */
function isAbandoned(pod: Pod, jobs: Lister<Job>): boolean {
  if (!isTracked(pod)) return false;
  const owner = controllerOf(pod);
  if (owner === undefined) return true;
  if (owner.kind !== 'Job' || owner.apiVersion !== 'batch/v1') return false;
  const job = jobs.get({ namespace: pod.metadata.namespace ?? '', name: owner.name });
  return job?.metadata.uid !== owner.uid || (isFinished(job) && !isManagedElsewhere(job));
}

/** Nobody else looks at the pods that a Job leaves behind, where its end is heard of after theirs. */
function podsLeftBehind(job: Job, informers: Informers): ObjectKey[] {
  const current = informers.for(Job).lister.get(keyOf(job));
  if (current?.metadata.uid === job.metadata.uid && !isFinished(current)) return [];
  return informers.for(Pod).lister.ownedBy(job).filter(isTracked).map(keyOf);
}

/** Takes the finalizer off. A pod that is gone, or that another one of the name has replaced, has none. */
async function release(pod: Pod, { api }: ReconcileContext): Promise<void> {
  if (!isTracked(pod)) return;
  const { uid } = pod.metadata;
  const body = { metadata: { uid, '$deleteFromPrimitiveList/finalizers': [trackingFinalizer] } };
  try {
    await api.patch(Pod, keyOf(pod), { type: 'strategic', body });
  } catch (error) {
    if (isNotFound(error)) return;
    const isReplaced = isStaleWrite(error) && (await api.get(Pod, keyOf(pod)))?.metadata.uid !== uid;
    if (!isReplaced) throw error;
  }
}
