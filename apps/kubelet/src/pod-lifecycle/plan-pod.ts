import { type Container, isSidecar, type Pod, sidecarsOf } from '@orrery/api/objects';
import { formatDuration, type Milliseconds } from '@orrery/runtime';
import { containerHash } from '../cri/pod-labels.ts';
import {
  ephemeralContainersOf,
  findContainer,
  findStatus,
  initContainersOf,
  podText,
  shouldRestart,
} from './pod-shape.ts';
import { fixedSize } from './pod-size.ts';
import { afterRetry, type BackOffEntry, type BackOffLimits, retryAt } from './restart-back-off.ts';
import {
  currentSandbox,
  isSuperseded,
  newestContainer,
  type RuntimeContainer,
  type RuntimePod,
  runningContainers,
} from './runtime-pod.ts';

/** What the probes last said of one running container. `unknown`: not decided yet. */
export interface ProbeVerdicts {
  readonly startup: ProbeVerdict;
  readonly liveness: ProbeVerdict;
  readonly readiness: ProbeVerdict;
}
export type ProbeVerdict = 'unknown' | 'success' | 'failure';

/** Everything that the next steps of a pod depend on. */
export interface PodObservation {
  readonly pod: Pod;
  readonly runtime: RuntimePod;
  readonly now: Milliseconds;
  /** By container id. */
  readonly verdicts: (containerId: string) => ProbeVerdicts;
  /** By container name. */
  readonly backOffs: ReadonlyMap<string, BackOffEntry>;
  readonly backOffLimits?: BackOffLimits;
  /** Whether the local binary of its image was rebuilt, mapped or unmapped since the run began. */
  readonly isOutdated?: (spec: Container, run: RuntimeContainer) => boolean;
  /** Whether the container has yet to become ready again after a restore. */
  readonly isRecovering?: (name: string) => boolean;
}

export type PodAction =
  /** Stops all containers and sandboxes: the pod has ended, or has to begin again in a new sandbox. */
  | { readonly kind: 'killPod' }
  | { readonly kind: 'createSandbox'; readonly attempt: number }
  | {
      readonly kind: 'startContainer';
      readonly container: Container;
      readonly restartCount: number;
      /** What to remember of this restart; undefined for a first start. */
      readonly backOff: BackOffEntry | undefined;
    }
  | {
      readonly kind: 'killContainer';
      readonly container: RuntimeContainer;
      readonly spec: Container;
      /** Follows `Container web ` in the event. */
      readonly message: string;
      readonly cause: 'startup' | 'liveness' | 'specChange' | 'restartAll';
      /** Another run follows, even where this one ends well. */
      readonly restarts: boolean;
    };

export type KillAction = Extract<PodAction, { kind: 'killContainer' }>;

export interface PodPlan {
  /** To be done in this order. Empty: the pod is as it should be, for now. */
  readonly actions: readonly PodAction[];
  /** Containers that are due to start but have to wait, by name, with the words of their status. */
  readonly waiting: ReadonlyMap<string, { readonly reason: string; readonly message: string }>;
  /** When time alone makes the next step due. */
  readonly wakeAt: Milliseconds | undefined;
}

/** In place of a backoff after a restore, when a program may exit only because another pod is still starting. */
const recoveryDelay: Milliseconds = 500;

/** The next safe steps for a pod that is neither terminating nor ended. */
export function planPod(observation: PodObservation): PodPlan {
  const planner = new PodPlanner(observation);
  planner.plan();
  return { actions: planner.actions, waiting: planner.waiting, wakeAt: planner.wakeAt };
}

/** Whether all init containers have done their part, so that the pod's containers may run. */
export function isInitialized(pod: Pod, runtime: RuntimePod, verdicts: PodObservation['verdicts']): boolean {
  const sandbox = runtime.sandboxes[0];
  if (!sandbox) return initContainersOf(pod).length === 0 || hasMainContainer(pod, runtime, '');
  if (hasMainContainer(pod, runtime, sandbox.id)) return true;
  return initContainersOf(pod).every((container) => {
    const current = runtime.containers.find((c) => c.name === container.name && c.sandboxId === sandbox.id);
    return current !== undefined && initStep(container, current, verdicts) === 'done';
  });
}

export function needsRestartToResize(pod: Pod, spec: Container, run: RuntimeContainer): boolean {
  return run.fixedSize !== undefined && run.fixedSize !== fixedSize(pod, spec);
}

/** Why the run does not match the spec any more, in the words of the event. */
function specChange({ pod, isOutdated }: PodObservation, spec: Container, run: RuntimeContainer): string | undefined {
  if (run.hash !== '' && run.hash !== containerHash(spec)) return 'definition changed';
  if (isOutdated?.(spec, run)) return 'binary changed';
  return needsRestartToResize(pod, spec, run) ? 'resize requires restart' : undefined;
}

class PodPlanner {
  readonly actions: PodAction[] = [];
  readonly waiting = new Map<string, { reason: string; message: string }>();
  wakeAt: Milliseconds | undefined;

  constructor(private readonly observation: PodObservation) {}

  plan(): void {
    const { pod, runtime } = this.observation;
    const sandbox = currentSandbox(runtime);
    const hasNetwork = sandbox !== undefined && (pod.spec.hostNetwork === true || sandbox.ips.length > 0);
    if (!sandbox || !hasNetwork) {
      this.planSandbox();
      return;
    }
    if (this.endPastRound()) return;
    if (pod.spec.containers.some(({ name }) => this.inSandbox(name, sandbox.id))) {
      this.planSidecars(sandbox.id);
      this.planMainContainers();
    } else if (this.planInitContainers(sandbox.id)) this.planMainContainers();
    this.planEphemeralContainers();
  }

  /** True while containers of an earlier round still run. */
  private endPastRound(): boolean {
    const { pod, runtime } = this.observation;
    for (const container of runningContainers(runtime)) {
      const spec = container.mark === 'pastRound' && findContainer(pod, container.name);
      if (spec) this.kill(spec, container, 'restartAll', 'is stopped with all containers of its pod');
    }
    return this.actions.length > 0;
  }

  private planSandbox(): void {
    const { runtime } = this.observation;
    const previous = runtime.sandboxes[0];
    if ((previous || runtime.containers.length > 0) && !this.hasSomethingToStart()) {
      this.actions.push({ kind: 'killPod' });
      return;
    }
    // A sandbox that has died keeps its IP address and host ports until it is stopped.
    const leftovers = previous !== undefined || runtime.containers.some((container) => container.state === 'running');
    if (leftovers) this.actions.push({ kind: 'killPod' });
    this.actions.push({ kind: 'createSandbox', attempt: previous ? previous.attempt + 1 : 0 });
  }

  /** A pod that has ended needs no new sandbox. */
  private hasSomethingToStart(): boolean {
    const { pod, runtime } = this.observation;
    if (pod.spec.restartPolicy === 'Never' && runtime.containers.some(({ isSaved }) => !isSaved)) return false;
    const hasFailedForGood = (container: Container): boolean => {
      const last = this.newest(container.name);
      return last?.state === 'exited' && last.exitCode !== 0 && !shouldRestart(pod, container, last.exitCode);
    };
    if (initContainersOf(pod).some(hasFailedForGood)) return false;
    return pod.spec.containers.some((container) => {
      const previous = newestContainer(runtime, container.name);
      return shouldRestart(pod, container, previous?.state === 'exited' ? previous.exitCode : undefined);
    });
  }

  /** True when the main containers' turn has come. */
  private planInitContainers(sandboxId: string): boolean {
    for (const container of initContainersOf(this.observation.pod)) {
      const current = this.inSandbox(container.name, sandboxId);
      if (!current || isStillborn(current)) {
        this.start(container, this.newest(container.name));
        return false;
      }
      const step = initStep(container, current, this.observation.verdicts);
      if (step === 'failed') {
        if (this.comesBack(container, current)) this.start(container, current);
        else this.actions.push({ kind: 'killPod' });
        return false;
      }
      if (isSidecar(container)) this.killIfUnhealthy(container, current);
      if (step === 'running') return false;
    }
    return true;
  }

  /** Sidecars are kept alive for as long as the pod runs. */
  private planSidecars(sandboxId: string): void {
    if (this.mainContainersHaveEnded()) return;
    for (const container of sidecarsOf(this.observation.pod.spec)) {
      const current = this.inSandbox(container.name, sandboxId);
      if (current?.state !== 'running') this.start(container, this.newest(container.name));
      else this.killIfUnhealthy(container, current);
    }
  }

  private planMainContainers(): void {
    const { pod } = this.observation;
    if (this.mainContainersHaveEnded()) {
      this.actions.push({ kind: 'killPod' });
      return;
    }
    for (const container of pod.spec.containers) {
      const current = this.newest(container.name);
      if (!current || isStillborn(current)) this.start(container, current);
      else if (current.state === 'exited') {
        if (this.comesBack(container, current)) this.start(container, current);
      } else if (current.mark === 'inPostStart') return;
      else this.killIfUnhealthy(container, current);
    }
  }

  /** Each is started once, also while init containers still run or fail: that is when somebody wants to look inside. */
  private planEphemeralContainers(): void {
    if (this.actions.some(({ kind }) => kind === 'killPod')) return;
    for (const container of ephemeralContainersOf(this.observation.pod)) {
      const current = this.newest(container.name);
      const isDue = current ? current.state === 'created' : !wasCreated(this.observation.pod, container.name);
      if (isDue) this.start(container, current);
    }
  }

  private mainContainersHaveEnded(): boolean {
    const { pod } = this.observation;
    return pod.spec.containers.every((container) => {
      const current = this.newest(container.name);
      return current?.state === 'exited' && !this.comesBack(container, current);
    });
  }

  private comesBack(container: Container, ended: RuntimeContainer): boolean {
    return isSuperseded(ended) || shouldRestart(this.observation.pod, container, ended.exitCode);
  }

  private killIfUnhealthy(spec: Container, container: RuntimeContainer): void {
    if (container.state !== 'running') return;
    const verdicts = this.observation.verdicts(container.id);
    const change = specChange(this.observation, spec, container);
    const failed = (['startup', 'liveness'] as const).find(
      (kind) => spec[`${kind}Probe`] && verdicts[kind] === 'failure',
    );
    if (change) this.kill(spec, container, 'specChange', change);
    else if (failed) this.kill(spec, container, failed, `failed ${failed} probe`);
  }

  private kill(spec: Container, container: RuntimeContainer, cause: KillAction['cause'], why: string): void {
    const isUnhealthy = cause === 'startup' || cause === 'liveness';
    const restarts = !isUnhealthy || (spec.restartPolicy ?? this.observation.pod.spec.restartPolicy) !== 'Never';
    const message = restarts ? `${why}, will be restarted` : why;
    this.actions.push({ kind: 'killContainer', container, spec, message, cause, restarts });
  }

  private start(container: Container, previous: RuntimeContainer | undefined): void {
    const { pod, now, backOffs, backOffLimits } = this.observation;
    const restartCount = previous ? previous.restartCount + 1 : runsLost(pod, container.name);
    if (previous?.state !== 'exited' || this.observation.isRecovering?.(container.name)) {
      const at = previous?.state === 'exited' ? previous.finishedAt + recoveryDelay : now;
      if (at > now) this.wakeUpAt(at);
      else this.actions.push({ kind: 'startContainer', container, restartCount, backOff: undefined });
      return;
    }
    // A new image, binary or size gets a fresh chance.
    const entry = specChange(this.observation, container, previous) ? undefined : backOffs.get(container.name);
    const at = retryAt(entry, previous.finishedAt, now, backOffLimits);
    if (at === undefined || !entry) {
      const backOff = afterRetry(entry, previous.finishedAt, now, backOffLimits);
      this.actions.push({ kind: 'startContainer', container, restartCount, backOff });
      return;
    }
    this.waiting.set(container.name, {
      reason: 'CrashLoopBackOff',
      message: `back-off ${formatDuration(entry.delay)} restarting failed container=${container.name} pod=${podText(pod)}`,
    });
    this.wakeUpAt(at);
  }

  private wakeUpAt(at: Milliseconds): void {
    this.wakeAt = Math.min(this.wakeAt ?? Number.POSITIVE_INFINITY, at);
  }

  private newest(name: string): RuntimeContainer | undefined {
    return newestContainer(this.observation.runtime, name);
  }

  private inSandbox(name: string, sandboxId: string): RuntimeContainer | undefined {
    return this.observation.runtime.containers.find(
      (c) => c.name === name && c.sandboxId === sandboxId && c.mark !== 'pastRound',
    );
  }
}

/** The restart count of the next run of a container that the runtime knows nothing of, as after a restart of the machine. */
export function runsLost(pod: Pod, name: string): number {
  const known = findStatus(pod, name);
  return (known?.restartCount ?? 0) + (known?.containerID ? 1 : 0);
}

/** Made and never started, as by a kubelet that was killed in between. */
function isStillborn({ state }: RuntimeContainer): boolean {
  return state === 'created' || state === 'unknown';
}

function hasMainContainer(pod: Pod, runtime: RuntimePod, sandboxId: string): boolean {
  const names = new Set(pod.spec.containers.map((container) => container.name));
  return runtime.containers.some((container) => container.sandboxId === sandboxId && names.has(container.name));
}

/** The runtime may have lost an ephemeral container; its status still tells that it had its one start. */
function wasCreated({ status }: Pod, name: string): boolean {
  return status.ephemeralContainerStatuses?.some((known) => known.name === name && known.containerID) ?? false;
}

function initStep(
  container: Container,
  current: RuntimeContainer,
  verdicts: PodObservation['verdicts'],
): 'running' | 'done' | 'failed' {
  if (current.state === 'exited') {
    if (isSidecar(container)) return 'failed';
    return current.exitCode === 0 ? 'done' : 'failed';
  }
  if (current.state !== 'running' || !isSidecar(container) || current.mark === 'inPostStart') return 'running';
  return container.startupProbe && verdicts(current.id).startup !== 'success' ? 'running' : 'done';
}
