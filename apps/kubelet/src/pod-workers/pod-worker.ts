import type { Container, Pod } from '@orrery/api/objects';
import { CriError } from '@orrery/cri';
import { AbortedError, awaited, errorTypeOf, parseTime, runTask, type Task } from '@orrery/runtime';
import type { PodFailure } from '../pod-lifecycle/pod-failure.ts';
import { plannedContainersOf } from '../pod-lifecycle/pod-shape.ts';
import { newestContainer, type RuntimePod } from '../pod-lifecycle/runtime-pod.ts';
import { adoptedVerdicts } from '../probes/pod-probes.ts';
import type { NodeContext } from './node-context.ts';
import { hasNews } from './pod-news.ts';
import { RunningSync } from './running-sync.ts';
import { startProblem } from './start-problem.ts';
import { syncEnding } from './sync-ending.ts';
import { type WorkerLinks, WorkerState } from './worker-state.ts';

/**
 * Brings one pod to what its object says, one sync at a time; while a sync runs, later wishes collapse into one more. Every sync starts from
 * what the runtime has, so a worker may be thrown away and made anew at any line.
 */
export class PodWorker {
  private readonly state: WorkerState;
  private isAdmitted: boolean;
  /** Created for those who wait for the pod's end. */
  private ended: PromiseWithResolvers<void> | 'ended' | undefined;
  private wanted = false;
  private running: Promise<void> | undefined;
  private hasSynced = false;

  constructor(
    private readonly context: NodeContext,
    pod: Pod,
    private readonly links: WorkerLinks,
  ) {
    this.state = new WorkerState(context, pod, links, () => this.wake());
    this.isAdmitted = links.admission === undefined;
  }

  /** What the runtime had at the last look. */
  get inRuntime(): RuntimePod {
    return this.state.inRuntime;
  }

  get currentPod(): Pod {
    return this.state.latest;
  }

  /** Nothing is under way that outlasts `stop`, or that concerns other pods. */
  get isIdle(): boolean {
    const isWindingUp = this.state.isEnding && this.ended !== 'ended';
    return !this.running && !isWindingUp && !this.state.killer.isKilling && this.state.pendingResize === undefined;
  }

  /** Resolves when the sync in progress has ended, and its status has been sent. */
  async synced(): Promise<void> {
    await this.running;
    await this.context.statuses.flushed(this.state.pod.metadata.uid);
  }

  /** Until `restartProbes`, or the next sync. */
  stopProbes(): void {
    this.state.probes.stop();
    this.state.adopted = adoptedVerdicts(this.state.latest);
  }

  /** As a new worker would: from the reported verdicts, and by the clock as it is now. */
  restartProbes(): void {
    this.state.probes.stop();
    if (!this.state.isEnding) this.state.keepProbes(this.state.inRuntime);
  }

  /** A newer state of the pod's object. */
  update(pod: Pod): void {
    const needsSync = !this.hasSynced || hasNews(this.state.latest, pod);
    if (!needsSync && !this.running && this.state.pod === this.state.latest) this.replaceVersion(pod);
    this.state.latest = pod;
    this.context.statuses.observe(pod);
    if (needsSync) this.wake();
  }

  /** The pod's object is gone from the API: whatever runs is stopped. */
  remove(): void {
    this.state.isGone = true;
    // The scheduler counts its room as free from now on.
    this.links.allocations.release(this.state.pod.metadata.uid);
    this.wake();
  }

  /** Ends the pod; resolves when nothing of it runs and its volumes are gone, or the worker stops. */
  fail(failure: PodFailure): Promise<void> {
    this.state.fail(failure);
    this.ended ??= Promise.withResolvers();
    return this.ended === 'ended' ? Promise.resolve() : this.ended.promise;
  }

  /** Removes the containers and logs of a pod that has ended; its status stays. */
  async discardIfEnded(): Promise<void> {
    if (this.state.isOver && !this.running)
      await this.state.terminator.removeFromNode(this.state.pod, await runTask(this.state.read()));
  }

  /** Containers may have become outdated, and those that could not start may now. */
  programsChanged(): void {
    const isOutdated = (spec: Container): boolean => {
      const run = newestContainer(this.state.inRuntime, spec.name);
      return run !== undefined && this.state.execution.isOutdated(spec, run);
    };
    if (
      !this.running &&
      this.state.starts.waiting.size === 0 &&
      !plannedContainersOf(this.state.latest).some(isOutdated)
    )
      return;
    this.state.starts.retryNow();
    this.wake();
  }

  /** Whether the event of this sandbox's or container's start needs no sync. */
  seesStart(id: string): boolean {
    // A sync reads the runtime again after each of its starts.
    if (this.running && this.state.execution.startsWithinCall) return true;
    const { sandboxes, containers } = this.state.inRuntime;
    return (
      sandboxes.some((one) => one.id === id && one.ready) ||
      containers.some((one) => one.id === id && one.state === 'running')
    );
  }

  /** Asks for a sync; returns at once. */
  wake(): void {
    this.wanted = true;
    if (this.running || this.state.stopped) return;
    // Not at once: a sync may wake its own worker, which has to count as running by then.
    this.running = Promise.resolve().then(() => runTask(this.run()));
    this.state.execution.during(this.running);
  }

  async stop(): Promise<void> {
    this.state.stopped = true;
    this.state.alarm.stop();
    this.markEnded();
    this.state.probes.stop();
    await this.running;
    this.state.starter.stop();
    this.state.killer.keepOnly([]);
  }

  /** Writes changed contents of volumes again; failures are told in an event and tried again at the next refresh. */
  async refreshVolumes(): Promise<void> {
    if (this.state.volumes) await this.context.volumes.refresh(this.state.volumeFields());
  }

  private *run(): Task<void> {
    while (this.wanted && !this.state.stopped && !this.context.savePause.end) {
      this.wanted = false;
      this.state.cause = this.context.syncCauses.begin(this.state.latest);
      const { span, reconcileId: reconcileID } = this.state.cause;
      const operation = this.state.isEnding ? 'kill' : this.hasSynced ? 'sync' : 'create';
      const startedAt = this.context.host.clock.monotonic();
      this.hasSynced = true;
      try {
        yield* this.sync();
        this.state.retries.succeeded('sync');
        span?.end();
      } catch (error) {
        span?.end(errorTypeOf(error));
        this.context.host.logger.warn('pod sync failed', { pod: this.state.pod.metadata.name, reconcileID, error });
        this.reportFailedSync(error);
        this.state.alarm.after(this.state.retries.failed('sync'));
      }
      this.context.durations.podWorker.since(startedAt, operation);
    }
    this.running = undefined;
    if (this.wanted) void this.context.savePause.end?.then(() => this.wanted && this.wake());
  }

  /** For what keeps a pending pod from starting, and no step of the start has reported. A runtime that is down shows in the Node's conditions. */
  private reportFailedSync(error: unknown): void {
    if (this.state.stopped || this.state.isEnding || error instanceof AbortedError) return;
    if (error instanceof CriError && error.code === 'unavailable') return;
    if (this.state.knownStatus().phase !== 'Pending') return;
    this.context.events.event(
      this.state.pod,
      'Warning',
      'FailedSync',
      `error determining status: ${startProblem(error)}`,
    );
  }

  private *sync(): Task<void> {
    if (!this.isAdmitted && !this.state.isEnding) yield* this.admit();
    ({ pod: this.state.pod, pending: this.state.pendingResize } = this.links.allocations.grant(this.state.latest));
    this.checkDeadline();
    if (this.state.isEnding) yield* awaited(syncEnding(this.state, () => this.markEnded()));
    else yield* new RunningSync(this.context, this.state).run();
  }

  private *admit(): Task<void> {
    const failure = yield* awaited(this.links.admission?.admit(this.state.latest));
    if (failure) this.context.events.event(this.state.pod, 'Warning', failure.reason, failure.message);
    this.state.failure ??= failure;
    this.isAdmitted = true;
  }

  /** With one that differs only in its status, so that the older can be freed. */
  private replaceVersion(pod: Pod): void {
    this.state.pod = pod;
    if (!this.state.isEnding) this.state.resizer.aimAt(pod);
    this.links.allocations.replace(pod);
    this.context.volumes.replace(pod);
  }

  private markEnded(): void {
    if (this.ended !== 'ended') this.ended?.resolve();
    this.ended = 'ended';
  }

  private checkDeadline(): void {
    const seconds = this.state.pod.spec.activeDeadlineSeconds;
    if (seconds === undefined || this.state.failure || this.state.isOver) return;
    const startedAt = parseTime(this.state.knownStatus().startTime ?? '') ?? this.context.host.clock.now();
    const deadline = startedAt + seconds * 1000;
    if (deadline > this.context.host.clock.now()) {
      this.state.alarm.at(deadline);
      return;
    }
    const message = 'Pod was active on the node longer than the specified deadline';
    this.state.failure = { reason: 'DeadlineExceeded', message };
    this.context.events.event(this.state.pod, 'Normal', 'DeadlineExceeded', message);
  }
}
