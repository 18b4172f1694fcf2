import type { Pod, PodStatus } from '@orrery/api/objects';
import { simulatedRuntimeName } from '@orrery/api/simulation';
import type { WriteCause } from '@orrery/client';
import { awaited, errorTypeOf, type Milliseconds, parseTime, runTask, type Task } from '@orrery/runtime';
import type { NodeAdmission } from '../admission/node-admission.ts';
import {
  type KillAction,
  type PodAction,
  type PodPlan,
  type ProbeVerdicts,
  planPod,
} from '../pod-lifecycle/plan-pod.ts';
import { podAddresses } from '../pod-lifecycle/pod-addresses.ts';
import { isOwnCondition, type ResizeNote } from '../pod-lifecycle/pod-conditions.ts';
import { adoptedFailure, type PodFailure } from '../pod-lifecycle/pod-failure.ts';
import {
  gracePeriodSeconds,
  hasMappedImage,
  isTerminalPhase,
  isTerminating,
  plannedContainersOf,
  podText,
} from '../pod-lifecycle/pod-shape.ts';
import { podStatus } from '../pod-lifecycle/pod-status.ts';
import { reportedRuns } from '../pod-lifecycle/reported-runs.ts';
import { withPastRounds } from '../pod-lifecycle/restart-rounds.ts';
import {
  currentSandbox,
  emptyRuntimePod,
  newestContainer,
  type RuntimePod,
  runningContainers,
} from '../pod-lifecycle/runtime-pod.ts';
import { adoptedVerdicts, PodProbes } from '../probes/pod-probes.ts';
import type { PodAllocations } from '../resize/pod-allocations.ts';
import { PodResizer } from '../resize/pod-resizer.ts';
import { Alarm } from '../timing/alarm.ts';
import type { ReadyVolumes } from '../volumes/volume-plugin.ts';
import { runsToCompletion } from './container-config.ts';
import { ContainerKiller } from './container-killer.ts';
import { ContainerStarter } from './container-starter.ts';
import type { NodeContext } from './node-context.ts';
import { hasNews } from './pod-news.ts';
import { deleteFromApi, PodTerminator } from './pod-terminator.ts';
import { RetryDelays } from './retry-delays.ts';
import { RunMarks } from './run-marks.ts';
import { SimulationUpdates } from './simulation-updates.ts';
import { StartAttempts } from './start-attempts.ts';
import { startSandbox } from './start-sandbox.ts';
import { TerminationMessages } from './termination-messages.ts';

/** What a worker has to do with the other pods of its node. */
export interface WorkerLinks {
  /** Undefined for a pod that an earlier kubelet has taken. */
  readonly admission: NodeAdmission | undefined;
  readonly allocations: PodAllocations;
  /** The pod was restored, and the runtime has only its sandbox yet. */
  isResuming: boolean;
  /** Called once, when nothing of the pod is left on the node and in the API. */
  finished(): void;
}

/** Plans that may follow each other within one sync before the worker takes a breath. */
const stepsMax = 100;
/** A quick start is one write of the status. Of a slow one, what has been reached is told after this time. */
const silenceMax: Milliseconds = 1_000;

/**
 * Brings one pod to what its object says, one sync at a time; while a sync runs, later wishes collapse into one more. Every sync starts from
 * what the runtime has, so a worker may be thrown away and made anew at any line.
 */
export class PodWorker {
  /** The newest state of the object. A sync works on `pod`: the state at its beginning, in the size that the node has granted. */
  private latest: Pod;
  private pendingResize: ResizeNote | undefined;
  private isAdmitted: boolean;
  /** Created for those who wait for the pod's end. */
  private ended: PromiseWithResolvers<void> | 'ended' | undefined;
  private readonly marks = new RunMarks();
  private readonly resizer: PodResizer;
  private readonly killer: ContainerKiller;
  private readonly starter: ContainerStarter;
  private readonly probes: PodProbes;
  private readonly simulation: SimulationUpdates | undefined;
  private readonly messages: TerminationMessages;
  private readonly terminator: PodTerminator;
  /** What probes had found before this kubelet started, by container id. */
  private adopted: ReadonlyMap<string, ProbeVerdicts>;
  private readonly starts = new StartAttempts();
  private volumes: ReadyVolumes | undefined;
  private failure: PodFailure | undefined;
  /** The pod has succeeded or failed. */
  private isOver: boolean;
  private isGone = false;
  private stopped = false;
  private wanted = false;
  /** When the sync began, or last reported; on the monotonic clock. */
  private silentSince: Milliseconds = 0;
  private running: Promise<void> | undefined;
  /** Of the sync that runs, or ran last. */
  private cause: WriteCause | undefined;
  private readonly alarm: Alarm;
  /** When this kubelet first saw a pod that is new to the node, until the pod runs; on the monotonic clock. */
  private firstSeenAt: Milliseconds | undefined;
  private hasSynced = false;
  /** What the runtime had at the last look. */
  inRuntime = emptyRuntimePod;
  private readonly retries = new RetryDelays<'sync' | 'volumes' | 'sandbox' | 'resize'>();

  constructor(
    private readonly context: NodeContext,
    private pod: Pod,
    private readonly links: WorkerLinks,
  ) {
    const wake = () => this.wake();
    this.latest = pod;
    this.isOver = isTerminalPhase(pod.status.phase);
    this.isAdmitted = links.admission === undefined;
    if (!this.isAdmitted) this.firstSeenAt = context.host.clock.monotonic();
    this.failure = adoptedFailure(pod);
    this.alarm = new Alarm(context.host, wake);
    this.resizer = new PodResizer(context, pod);
    // After a restore, a local binary starts anew.
    this.adopted = links.isResuming && this.isMapped ? new Map() : adoptedVerdicts(pod);
    const { host, cri, probeNetwork, probeMetrics, events, localPods } = context;
    this.killer = new ContainerKiller(context, (delay) => (delay ? this.alarm.after(delay) : wake()));
    this.starter = new ContainerStarter(context, this.killer, this.marks, wake);
    const { clock, timers, real } = host;
    const isSimulated = context.runtimeName === simulatedRuntimeName;
    this.simulation = isSimulated ? new SimulationUpdates(cri) : undefined;
    this.probes = new PodProbes(
      {
        release: context.release,
        clock,
        timers,
        real,
        localPods,
        cri,
        probeNetwork,
        isSimulated,
        importedAt: context.imported?.importedAt,
        metrics: probeMetrics,
        events,
      },
      wake,
    );
    this.messages = new TerminationMessages(context);
    this.terminator = new PodTerminator(context, this.killer);
  }

  get currentPod(): Pod {
    return this.latest;
  }

  private get isMapped(): boolean {
    const { localPods } = this.context;
    return localPods !== undefined && hasMappedImage(this.latest, localPods);
  }

  private get isEnding(): boolean {
    return this.isGone || isTerminating(this.latest) || this.failure !== undefined || this.isOver;
  }

  /** Nothing is under way that outlasts `stop`, or that concerns other pods. */
  get isIdle(): boolean {
    const isWindingUp = this.isEnding && this.ended !== 'ended';
    return !this.running && !isWindingUp && !this.killer.isKilling && this.pendingResize === undefined;
  }

  /** Until `restartProbes`, or the next sync. */
  stopProbes(): void {
    this.probes.stop();
    this.adopted = adoptedVerdicts(this.latest);
  }

  /** As a new worker would: from the reported verdicts, and by the clock as it is now. */
  restartProbes(): void {
    this.probes.stop();
    if (!this.isEnding) this.keepProbes(this.inRuntime);
  }

  /** A newer state of the pod's object. */
  update(pod: Pod): void {
    const needsSync = !this.hasSynced || this.isEnding || hasNews(this.latest, pod);
    if (!needsSync && !this.running && this.pod === this.latest) this.replaceVersion(pod);
    this.latest = pod;
    this.context.statuses.observe(pod);
    if (needsSync) this.wake();
  }

  /** The pod's object is gone from the API: whatever runs is stopped. */
  remove(): void {
    this.isGone = true;
    // The scheduler counts its room as free from now on.
    this.links.allocations.release(this.pod.metadata.uid);
    this.wake();
  }

  /** Ends the pod; resolves when nothing of it runs and its volumes are gone, or the worker stops. */
  fail(failure: PodFailure): Promise<void> {
    if (!this.isOver) this.failure = failure;
    this.wake();
    this.ended ??= Promise.withResolvers();
    return this.ended === 'ended' ? Promise.resolve() : this.ended.promise;
  }

  /** Removes the containers and logs of a pod that has ended; its status stays. */
  async discardIfEnded(): Promise<void> {
    if (this.isOver && !this.running) await this.terminator.removeFromNode(this.pod, await runTask(this.read()));
  }

  /** A local binary was rebuilt, mapped or unmapped. */
  binariesChanged(): void {
    const wasLocal = this.inRuntime.containers.some(({ id }) => this.context.localPods?.processOf(id));
    if (!wasLocal && !this.isMapped && this.starts.waiting.size === 0) return;
    this.starts.retryNow();
    this.wake();
  }

  /** Whether the event of this sandbox's or container's start needs no sync. */
  seesStart(id: string): boolean {
    // A sync reads the runtime again after each of its starts. A real runtime may also finish the start of a call that has timed out.
    if (this.running && this.simulation) return true;
    const { sandboxes, containers } = this.inRuntime;
    return (
      sandboxes.some((one) => one.id === id && one.ready) ||
      containers.some((one) => one.id === id && one.state === 'running')
    );
  }

  /** Asks for a sync; returns at once. */
  wake(): void {
    this.wanted = true;
    if (this.running || this.stopped) return;
    // Not at once: a sync may wake its own worker, which has to count as running by then.
    this.running = Promise.resolve().then(() => runTask(this.run()));
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.alarm.stop();
    this.markEnded();
    this.probes.stop();
    await this.running;
    this.starter.stop();
    this.killer.keepOnly([]);
  }

  /** Writes changed contents of volumes again; failures are told in an event and tried again at the next refresh. */
  async refreshVolumes(): Promise<void> {
    if (this.volumes) await this.context.volumes.refresh(this.volumeFields());
  }

  private *run(): Task<void> {
    while (this.wanted && !this.stopped) {
      this.wanted = false;
      this.cause = this.context.syncCauses.begin(this.latest);
      const { span, reconcileId: reconcileID } = this.cause;
      const operation = this.isEnding ? 'kill' : this.hasSynced ? 'sync' : 'create';
      const startedAt = this.context.host.clock.monotonic();
      this.hasSynced = true;
      try {
        yield* this.sync();
        this.retries.succeeded('sync');
        span?.end();
      } catch (error) {
        span?.end(errorTypeOf(error));
        this.context.host.logger.warn('pod sync failed', { pod: this.pod.metadata.name, reconcileID, error });
        this.alarm.after(this.retries.failed('sync'));
      }
      this.context.durations.podWorker.since(startedAt, operation);
    }
    this.running = undefined;
  }

  private *sync(): Task<void> {
    if (!this.isAdmitted && !this.isEnding) yield* this.admit();
    ({ pod: this.pod, pending: this.pendingResize } = this.links.allocations.grant(this.latest));
    this.checkDeadline();
    if (this.isEnding) yield* awaited(this.syncEnding());
    else yield* this.syncRunning();
  }

  private *admit(): Task<void> {
    const failure = yield* awaited(this.links.admission?.admit(this.latest));
    if (failure) this.context.events.event(this.pod, 'Warning', failure.reason, failure.message);
    this.failure ??= failure;
    this.isAdmitted = true;
  }

  private *read(): Task<RuntimePod> {
    const runtime = yield* this.context.runtime.reading(this.pod.metadata.uid);
    this.inRuntime = runtime;
    this.killer.keepOnly(runningContainers(runtime));
    return runtime;
  }

  private *readMarked(): Task<RuntimePod> {
    return withPastRounds(this.pod, this.marks.on(yield* this.read()));
  }

  private *syncRunning(): Task<void> {
    this.silentSince = this.context.host.clock.monotonic();
    this.resizer.aimAt(this.pod);
    let runtime = yield* this.readMarked();
    yield* awaited(this.simulation?.send(this.pod, runningContainers(runtime)));
    this.volumes = yield* awaited(this.context.volumes.setUp(this.volumeFields(), () => this.wake()));
    if (!this.volumes) {
      if (!this.links.isResuming) this.report(runtime, false);
      this.alarm.after(this.retries.failed('volumes'));
      return;
    }
    if (this.links.isResuming) runtime = yield* this.resume(runtime, this.volumes);
    for (let step = 0; step < stepsMax && !this.stopped && !this.isEnding; step++) {
      this.keepProbes(runtime);
      const plan = this.plan(runtime);
      const progress = yield* this.carryOut(plan, runtime);
      if (!progress) break;
      runtime = yield* this.readMarked();
    }
    if (yield* this.resizer.resize(runtime)) this.retries.succeeded('resize');
    else this.alarm.after(this.retries.failed('resize'));
    yield* this.messages.collect(this.pod, runtime);
    this.report(runtime, false);
    if (this.isOver) this.wake();
    else yield* this.terminator.collectGarbage(this.pod, runtime);
  }

  private *resume(runtime: RuntimePod, volumes: ReadyVolumes): Task<RuntimePod> {
    const { pod } = this;
    const sandbox = currentSandbox(runtime);
    this.links.isResuming = false;
    if (!sandbox) return runtime;
    const order = { pod, sandbox, runtime, volumes, isResizing: false, syncSpan: undefined };
    for (const run of reportedRuns(pod)) yield* this.starter.resume(order, run);
    return yield* this.readMarked();
  }

  private plan(runtime: RuntimePod): PodPlan {
    const { clock } = this.context.host;
    const { localPods } = this.context;
    const plan = planPod({
      pod: { ...this.pod, status: this.knownStatus() },
      runtime,
      now: clock.now(),
      verdicts: (id) => this.probes.verdicts(id),
      backOffs: this.starts.backOffs,
      backOffLimits: this.context.policy.restartBackOff,
      // A task runs to its end: a restart would count against its Job's backoffLimit.
      isOutdated: (spec, { id, state }) =>
        localPods?.isOutdated(id, spec.image ?? '') === true &&
        (state !== 'running' || !runsToCompletion(this.pod, spec)),
    });
    for (const name of this.starts.backingOff(plan.waiting)) this.tellBackOff(name);
    if (plan.wakeAt !== undefined) this.alarm.at(plan.wakeAt);
    return plan;
  }

  private tellBackOff(container: string): void {
    const message = `Back-off restarting failed container ${container} in pod ${podText(this.pod)}`;
    this.context.events.containerEvent(this.pod, container, 'Warning', 'BackOff', message);
  }

  /** True when the runtime's state may have changed, so that another plan is due. */
  private *carryOut({ actions }: PodPlan, runtime: RuntimePod): Task<boolean> {
    let progress = false;
    for (const action of actions) {
      if (action.kind === 'startContainer') yield* this.reportIfSlow();
      const outcome = yield* this.perform(action, runtime);
      if (outcome === 'progress') progress = true;
      const waitsForHook =
        outcome === 'progress' && action.kind === 'startContainer' && action.container.lifecycle?.postStart;
      if (outcome === 'stop' || waitsForHook) return progress;
    }
    return progress;
  }

  private *reportIfSlow(): Task<void> {
    const now = this.context.host.clock.monotonic();
    if (now - this.silentSince < silenceMax) return;
    this.silentSince = now;
    const runtime = yield* this.readMarked();
    this.keepProbes(runtime);
    yield* this.messages.collect(this.pod, runtime);
    this.report(runtime, false);
  }

  private *perform(action: PodAction, runtime: RuntimePod): Task<'progress' | 'nothing' | 'stop'> {
    switch (action.kind) {
      case 'killPod':
        if (
          !(yield* awaited(
            this.terminator.killPod(this.pod, runtime, gracePeriodSeconds(this.pod), this.podIp(runtime)),
          ))
        )
          return 'stop';
        return runtime.sandboxes.some(({ ready }) => ready) ? 'progress' : 'nothing';
      case 'createSandbox':
        return (yield* this.createSandbox(action.attempt)) ? 'progress' : 'stop';
      case 'startContainer':
        return (yield* this.startContainer(action, runtime)) ? 'progress' : 'nothing';
      case 'killContainer':
        this.killContainer(action, runtime);
        return 'nothing';
      default:
        return action satisfies never;
    }
  }

  private killContainer({ spec, container, cause, message, restarts }: KillAction, runtime: RuntimePod): void {
    const { pod } = this;
    const probe = cause === 'startup' || cause === 'liveness' ? spec[`${cause}Probe`] : undefined;
    const grace = cause === 'restartAll' ? 0 : (probe?.terminationGracePeriodSeconds ?? gracePeriodSeconds(pod));
    if (restarts) this.marks.set(container.id, 'replaced');
    this.killer.kill({
      pod,
      spec,
      container,
      podIp: this.podIp(runtime),
      gracePeriodSeconds: grace,
      message: `Container ${spec.name} ${message}`,
    });
  }

  private *createSandbox(attempt: number): Task<boolean> {
    const span = this.cause?.span?.child({ name: 'start sandbox' });
    const isThere =
      (yield* awaited(this.context.claimedDevices.prepare(this.pod))) &&
      (yield* startSandbox(this.context, this.pod, attempt));
    span?.end(isThere ? undefined : 'FailedCreatePodSandBox');
    if (isThere) this.retries.succeeded('sandbox');
    else this.alarm.after(this.retries.failed('sandbox'));
    return isThere;
  }

  private *startContainer(
    { container, restartCount, backOff }: Extract<PodAction, { kind: 'startContainer' }>,
    runtime: RuntimePod,
  ): Task<boolean> {
    const sandbox = currentSandbox(runtime);
    const { clock } = this.context.host;
    if (!sandbox || !this.volumes || this.stopped) return false;
    const notBefore = this.starts.retryAt(container.name, clock.now());
    if (notBefore !== undefined) {
      this.alarm.at(notBefore);
      return false;
    }
    // The hook may wait for the network, which network policies open only to a pod whose address is reported.
    if (container.lifecycle?.postStart && this.knownStatus().podIP !== this.podIp(runtime)) this.report(runtime, false);
    const span = this.cause?.span?.child({
      name: 'start container',
      attributes: {
        'k8s.container.name': container.name,
        'k8s.container.restart_count': restartCount,
        'container.image.name': container.image,
      },
    });
    const outcome = yield* this.starter.start({
      pod: this.pod,
      container,
      restartCount,
      sandbox,
      runtime,
      volumes: this.volumes,
      isResizing: this.resizer.progress !== undefined,
      syncSpan: this.cause?.span,
    });
    const failure = outcome.kind === 'failed' ? outcome.waiting.reason : undefined;
    if (outcome.kind !== 'pulling') this.context.counters.containerStarted(this.pod, container.name, failure);
    if (outcome.kind === 'started') span?.set({ 'container.id': outcome.containerId });
    if (outcome.kind !== 'pulling') span?.end(failure);
    switch (outcome.kind) {
      case 'failed':
        // A run that the runtime could not start counts as a crash.
        if (backOff && outcome.waiting.reason === 'RunContainerError')
          this.starts.backOffs.set(container.name, backOff);
        this.alarm.at(this.starts.failed(container.name, outcome.waiting, outcome.retryAt, clock.now()));
        return false;
      case 'pulling':
        return false;
      case 'started':
        this.starts.started(container.name, backOff);
        return true;
      default:
        return outcome satisfies never;
    }
  }

  private volumeFields() {
    const { nodeIp, allocatable } = this.context;
    return { pod: this.pod, podIps: [], nodeIp, allocatable, fail: (failure: PodFailure) => void this.fail(failure) };
  }

  private async syncEnding(): Promise<void> {
    this.probes.keepOnlyReadiness();
    this.starter.stop();
    const { pod } = this;
    const { runtime: reader, statuses } = this.context;
    let runtime = await runTask(this.read());
    await runTask(this.simulation?.send(pod, runningContainers(runtime)));
    const grace = Math.min(gracePeriodSeconds(pod), this.failure?.graceSecondsMax ?? Number.POSITIVE_INFINITY);
    const before = runtime;
    if (!(await this.terminator.killPod(pod, runtime, grace, this.podIp(runtime)))) {
      this.report(runtime, false);
      return;
    }
    this.probes.stop();
    await this.context.claimedDevices.unprepare(pod.metadata.uid);
    runtime = await reader.read(pod.metadata.uid);
    await runTask(this.messages.collect(pod, runtime));
    this.report(
      {
        sandboxes: runtime.sandboxes,
        containers: runtime.containers.length > 0 ? runtime.containers : before.containers,
      },
      true,
    );
    await this.context.volumes.tearDown(pod.metadata.uid);
    this.volumes = undefined;
    this.links.allocations.release(pod.metadata.uid);
    await this.context.cgroups.ended(pod);
    const isLeaving = this.isGone || isTerminating(pod);
    // An evicted pod gives back its disk too.
    if (isLeaving || this.failure?.reason === 'Evicted') await this.terminator.removeFromNode(pod, runtime);
    this.markEnded();
    if (!isLeaving) return;
    if (!this.isGone) {
      await statuses.flushed(pod.metadata.uid);
      await deleteFromApi(this.context.api, pod, this.cause);
    }
    this.stopped = true;
    this.alarm.stop();
    reader.forget(pod.metadata.uid);
    this.context.images.forget(pod.metadata.uid);
    this.links.finished();
  }

  /** With one that differs only in its status, so that the older can be freed. */
  private replaceVersion(pod: Pod): void {
    this.pod = pod;
    this.resizer.aimAt(pod);
    this.links.allocations.replace(pod);
    this.context.volumes.replace(pod);
  }

  private markEnded(): void {
    if (this.ended !== 'ended') this.ended?.resolve();
    this.ended = 'ended';
  }

  private keepProbes(runtime: RuntimePod): void {
    const running = plannedContainersOf(this.pod).flatMap((spec) => {
      const container = newestContainer(runtime, spec.name);
      return container?.state === 'running' && container.mark !== 'inPostStart' ? { spec, container } : [];
    });
    this.probes.keep(this.pod, this.podIp(runtime), running, this.adopted);
  }

  private report(runtime: RuntimePod, ended: boolean): void {
    if (this.isGone) return;
    const { runtimeName, nodeIp, nodeIpv6, state, host, statuses, localPods } = this.context;
    const status = podStatus({
      pod: { ...this.pod, status: this.knownStatus() },
      runtime,
      now: host.clock.now(),
      verdicts: (id) => this.probes.verdicts(id),
      waiting: this.starts.waiting,
      terminationMessages: this.messages.byContainer,
      runtimeName,
      nodeIp,
      nodeIpv6,
      deviceHealth: (name) => [
        ...this.context.hardware.deviceHealth(this.pod.metadata.uid, name),
        ...this.context.claimedDevices.deviceHealth(this.pod, name),
      ],
      hasRecursiveReadOnly: state.hasRecursiveReadOnly,
      reportsStopSignal: this.context.release.has('containersReportStopSignal'),
      resize: { pending: this.pendingResize, progress: this.resizer.progress },
      ended,
      failure: this.failure,
    });
    this.isOver = isTerminalPhase(status.phase);
    if (localPods?.hasMappings) {
      const isReady = status.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
      localPods.reportReady(currentSandbox(runtime)?.ips[0] ?? '', isReady && !this.isEnding);
    }
    if (this.firstSeenAt !== undefined && status.phase !== 'Pending' && !ended) {
      this.context.durations.podStart.since(this.firstSeenAt);
      this.firstSeenAt = undefined;
    }
    // Others take the end of a pod as the sign that its devices are free: it is told when the pod has been wound up.
    if (this.isOver && !ended && this.context.claimedDevices.holders().includes(this.pod.metadata.uid)) return;
    if (this.isOver) this.links.allocations.release(this.pod.metadata.uid);
    this.context.counters.statusChanged(statuses.current(this.pod.metadata.uid) ?? this.pod.status, status);
    statuses.set(this.pod, status, this.cause);
  }

  /** What this kubelet last reported, with the conditions that others have written since. */
  private knownStatus(): PodStatus {
    const own = this.context.statuses.current(this.pod.metadata.uid);
    if (!own) return this.pod.status;
    const foreign = (this.pod.status.conditions ?? []).filter((condition) => !isOwnCondition(condition));
    return { ...own, conditions: [...(own.conditions ?? []).filter(isOwnCondition), ...foreign] };
  }

  private podIp(runtime: RuntimePod): string {
    const [ip = ''] = podAddresses(this.pod, currentSandbox(runtime), this.context.nodeIp);
    return ip;
  }

  private checkDeadline(): void {
    const seconds = this.pod.spec.activeDeadlineSeconds;
    if (seconds === undefined || this.failure || this.isOver) return;
    const startedAt = parseTime(this.knownStatus().startTime ?? '') ?? this.context.host.clock.now();
    const deadline = startedAt + seconds * 1000;
    if (deadline > this.context.host.clock.now()) {
      this.alarm.at(deadline);
      return;
    }
    const message = 'Pod was active on the node longer than the specified deadline';
    this.failure = { reason: 'DeadlineExceeded', message };
    this.context.events.event(this.pod, 'Normal', 'DeadlineExceeded', message);
  }
}
