import { awaited, type Milliseconds, type Task } from '@orrery/runtime';
import { type KillAction, type PodAction, type PodPlan, planPod } from '../pod-lifecycle/plan-pod.ts';
import { asksForRestart, gracePeriodSeconds, podText } from '../pod-lifecycle/pod-shape.ts';
import { reportedRuns } from '../pod-lifecycle/reported-runs.ts';
import { currentSandbox, type RuntimePod, runningContainers } from '../pod-lifecycle/runtime-pod.ts';
import type { ReadyVolumes } from '../volumes/volume-plugin.ts';
import { runsToCompletion } from './container-config.ts';
import type { NodeContext } from './node-context.ts';
import { reportStatus } from './report-status.ts';
import { startSandbox } from './start-sandbox.ts';
import type { WorkerState } from './worker-state.ts';

/** Plans that may follow each other within one sync before the worker takes a breath. */
const stepsMax = 100;
/** A quick start is one write of the status. Of a slow one, what has been reached is told after this time. */
const silenceMax: Milliseconds = 1_000;

/** One sync of a pod that is to run: plans its next steps and carries them out. */
export class RunningSync {
  /** When the sync began, or last reported; on the monotonic clock. */
  private silentSince: Milliseconds = 0;

  constructor(
    private readonly context: NodeContext,
    private readonly state: WorkerState,
  ) {}

  *run(): Task<void> {
    this.silentSince = this.context.host.clock.monotonic();
    this.state.resizer.aimAt(this.state.pod);
    let runtime = yield* this.state.readMarked();
    yield* awaited(this.state.execution.update(this.state.pod, runningContainers(runtime)));
    this.state.volumes = yield* awaited(this.context.volumes.setUp(this.state.volumeFields(), this.state.wake));
    if (!this.state.volumes) {
      if (!this.state.links.isResuming) reportStatus(this.state, runtime, false);
      this.state.alarm.after(this.state.retries.failed('volumes'));
      return;
    }
    if (this.state.links.isResuming) runtime = yield* this.resume(runtime, this.state.volumes);
    for (let step = 0; step < stepsMax && !this.state.stopped && !this.state.isEnding; step++) {
      this.state.keepProbes(runtime);
      const plan = this.plan(runtime);
      const progress = yield* this.carryOut(plan, runtime);
      if (!progress) break;
      runtime = yield* this.state.readMarked();
      if (this.state.links.isResuming) return this.state.wake();
    }
    if (yield* this.state.resizer.resize(runtime)) this.state.retries.succeeded('resize');
    else this.state.alarm.after(this.state.retries.failed('resize'));
    yield* this.state.messages.collect(this.state.pod, runtime);
    reportStatus(this.state, runtime, false);
    if (this.state.isOver) this.state.wake();
    else yield* this.state.terminator.collectGarbage(this.state.pod, runtime);
  }

  private *resume(runtime: RuntimePod, volumes: ReadyVolumes): Task<RuntimePod> {
    const pod = this.state.knownPod();
    const sandbox = currentSandbox(runtime);
    this.state.links.isResuming = false;
    if (!sandbox) return runtime;
    const order = { pod, sandbox, runtime, volumes, isResizing: false, syncSpan: undefined };
    for (const run of reportedRuns(pod)) yield* this.state.starter.resume(order, run);
    return yield* this.state.readMarked();
  }

  private plan(runtime: RuntimePod): PodPlan {
    const { clock } = this.context.host;
    const plan = planPod({
      pod: this.state.knownPod(),
      runtime,
      now: clock.now(),
      verdicts: (id) => this.state.probes.verdicts(id),
      backOffs: this.state.starts.backOffs,
      backOffLimits: this.context.policy.restartBackOff,
      isRecovering: (name) => this.state.execution.isRecovering(name),
      // A task runs to its end: a restart would count against its Job's backoffLimit.
      isOutdated: (spec, run) =>
        this.state.execution.isOutdated(spec, run) &&
        (run.state !== 'running' || !runsToCompletion(this.state.pod, spec)),
    });
    for (const name of this.state.starts.backingOff(plan.waiting)) this.tellBackOff(name);
    if (plan.wakeAt !== undefined) this.state.alarm.at(plan.wakeAt);
    return plan;
  }

  private tellBackOff(container: string): void {
    const message = `Back-off restarting failed container ${container} in pod ${podText(this.state.pod)}`;
    this.context.events.containerEvent(this.state.pod, container, 'Warning', 'BackOff', message);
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
    const runtime = yield* this.state.readMarked();
    this.state.keepProbes(runtime);
    yield* this.state.messages.collect(this.state.pod, runtime);
    reportStatus(this.state, runtime, false);
  }

  private *perform(action: PodAction, runtime: RuntimePod): Task<'progress' | 'nothing' | 'stop'> {
    switch (action.kind) {
      case 'killPod':
        if (
          !(yield* awaited(
            this.state.terminator.killPod(
              this.state.pod,
              runtime,
              gracePeriodSeconds(this.state.pod),
              this.state.podIp(runtime),
            ),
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
    const { pod } = this.state;
    const probe = cause === 'startup' || cause === 'liveness' ? spec[`${cause}Probe`] : undefined;
    const grace = cause === 'restartAll' ? 0 : (probe?.terminationGracePeriodSeconds ?? gracePeriodSeconds(pod));
    // Upstream restarts it within the same sync, unless a backoff is due. Then its exit code and the restart policy decide.
    const backOff = probe && container.restartCount > 1 ? this.state.starts.backOffs.get(spec.name) : undefined;
    const ranFor = this.context.host.clock.now() - container.startedAt;
    const mayEnd = backOff !== undefined && backOff.delay > ranFor && !asksForRestart(pod, spec, 0);
    if (mayEnd) this.tellBackOff(spec.name);
    else if (restarts) this.state.marks.set(container.id, 'replaced');
    this.state.killer.kill({
      pod,
      spec,
      container,
      podIp: this.state.podIp(runtime),
      gracePeriodSeconds: grace,
      message: `Container ${spec.name} ${message}`,
    });
  }

  private *createSandbox(attempt: number): Task<boolean> {
    const span = this.state.cause?.span?.child({ name: 'start sandbox' });
    const isThere =
      (yield* awaited(this.context.claimedDevices.prepare(this.state.pod))) &&
      (yield* startSandbox(this.context, this.state.execution, this.state.pod, attempt));
    span?.end(isThere ? undefined : 'FailedCreatePodSandBox');
    if (isThere) this.state.retries.succeeded('sandbox');
    else this.state.alarm.after(this.state.retries.failed('sandbox'));
    return isThere;
  }

  private *startContainer(
    { container, restartCount, backOff }: Extract<PodAction, { kind: 'startContainer' }>,
    runtime: RuntimePod,
  ): Task<boolean> {
    const sandbox = currentSandbox(runtime);
    const { clock } = this.context.host;
    if (!sandbox || !this.state.volumes || this.state.stopped) return false;
    const notBefore = this.state.starts.retryAt(container.name, clock.now());
    if (notBefore !== undefined) {
      this.state.alarm.at(notBefore);
      return false;
    }
    // The hook may wait for the network, which network policies open only to a pod whose address is reported.
    if (container.lifecycle?.postStart && this.state.knownStatus().podIP !== this.state.podIp(runtime))
      reportStatus(this.state, runtime, false);
    const span = this.state.cause?.span?.child({
      name: 'start container',
      attributes: {
        'k8s.container.name': container.name,
        'k8s.container.restart_count': restartCount,
        'container.image.name': container.image,
      },
    });
    const outcome = yield* this.state.starter.start({
      pod: this.state.pod,
      container,
      restartCount,
      sandbox,
      runtime,
      volumes: this.state.volumes,
      isResizing: this.state.resizer.progress !== undefined,
      syncSpan: this.state.cause?.span,
    });
    const failure = outcome.kind === 'failed' ? outcome.waiting.reason : undefined;
    if (outcome.kind !== 'pulling') this.context.counters.containerStarted(this.state.pod, container.name, failure);
    if (outcome.kind === 'started') span?.set({ 'container.id': outcome.containerId });
    if (outcome.kind !== 'pulling') span?.end(failure);
    switch (outcome.kind) {
      case 'failed':
        // A run that the runtime could not start counts as a crash.
        if (backOff && outcome.waiting.reason === 'RunContainerError')
          this.state.starts.backOffs.set(container.name, backOff);
        this.state.alarm.at(this.state.starts.failed(container.name, outcome.waiting, outcome.retryAt, clock.now()));
        return false;
      case 'pulling':
        return false;
      case 'started':
        this.state.starts.started(container.name, backOff);
        return true;
      default:
        return outcome satisfies never;
    }
  }
}
