import type { Pod, PodStatus } from '@orrery/api/objects';
import type { WriteCause } from '@orrery/client';
import { awaited, type Milliseconds, type Task } from '@orrery/runtime';
import type { NodeAdmission } from '../admission/node-admission.ts';
import type { PodExecution } from '../execution/pod-execution.ts';
import { withLostRuns } from '../pod-lifecycle/lost-runs.ts';
import type { ProbeVerdicts } from '../pod-lifecycle/plan-pod.ts';
import { podAddresses } from '../pod-lifecycle/pod-addresses.ts';
import { isOwnCondition, type ResizeNote } from '../pod-lifecycle/pod-conditions.ts';
import { adoptedFailure, type PodFailure } from '../pod-lifecycle/pod-failure.ts';
import { isTerminalPhase, isTerminating, plannedContainersOf } from '../pod-lifecycle/pod-shape.ts';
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
import { ContainerKiller } from './container-killer.ts';
import { ContainerStarter } from './container-starter.ts';
import type { NodeContext } from './node-context.ts';
import { PodTerminator } from './pod-terminator.ts';
import { RetryDelays } from './retry-delays.ts';
import { RunMarks } from './run-marks.ts';
import { StartAttempts } from './start-attempts.ts';
import { TerminationMessages } from './termination-messages.ts';

/** What a worker has to do with the other pods of its node. */
export interface WorkerLinks {
  /** Undefined for a pod that an earlier kubelet has taken. */
  readonly admission: NodeAdmission | undefined;
  readonly allocations: PodAllocations;
  /** The pod was restored, and the runtime has only its sandbox yet. */
  isResuming: boolean;
  /** A restore has written the pod's status, so the runs that it reports may start again. */
  readonly isRestored: boolean;
  /** Called once, when nothing of the pod is left on the node and in the API. */
  finished(): void;
}

/** What the syncs of one pod share. */
export class WorkerState {
  /** The newest state of the object. A sync works on `pod`: the state at its beginning, in the size that the node has granted. */
  latest: Pod;
  pendingResize: ResizeNote | undefined;
  /** What probes had found before this kubelet started, by container id. */
  adopted: ReadonlyMap<string, ProbeVerdicts>;
  volumes: ReadyVolumes | undefined;
  failure: PodFailure | undefined;
  /** The pod has succeeded or failed. */
  isOver: boolean;
  isGone = false;
  stopped = false;
  /** Of the sync that runs, or ran last. */
  cause: WriteCause | undefined;
  /** When this kubelet first saw a pod that is new to the node, until the pod runs; on the monotonic clock. */
  firstSeenAt: Milliseconds | undefined;
  /** What the runtime had at the last look. */
  inRuntime = emptyRuntimePod;
  readonly execution: PodExecution;
  readonly marks = new RunMarks();
  readonly starts = new StartAttempts();
  readonly retries = new RetryDelays<'sync' | 'volumes' | 'sandbox' | 'resize'>();
  readonly resizer: PodResizer;
  readonly killer: ContainerKiller;
  readonly starter: ContainerStarter;
  readonly probes: PodProbes;
  readonly messages: TerminationMessages;
  readonly terminator: PodTerminator;
  readonly alarm: Alarm;
  /** The ids of restored runs that the runtime does not have. */
  private readonly rewound: Set<string> | undefined;

  /** `wake` asks for a sync. */
  constructor(
    readonly context: NodeContext,
    public pod: Pod,
    readonly links: WorkerLinks,
    readonly wake: () => void,
  ) {
    const { host, release, cri, probeNetwork, probeMetrics: metrics, events, savePause } = context;
    const { clock, timers } = host;
    this.latest = pod;
    if (links.isRestored) this.rewound = new Set(reportedRuns(pod).map(({ id }) => id));
    this.isOver = isTerminalPhase(pod.status.phase);
    if (links.admission) this.firstSeenAt = clock.monotonic();
    this.failure = adoptedFailure(pod);
    this.execution = context.execution.forPod(context, pod);
    const startsAnew = links.isResuming && plannedContainersOf(pod).some((one) => this.execution.startsAnew(one));
    this.adopted = startsAnew ? new Map() : adoptedVerdicts(pod);
    this.alarm = new Alarm(host, wake);
    this.resizer = new PodResizer(context, pod);
    this.killer = new ContainerKiller(context, (delay) => (delay ? this.alarm.after(delay) : wake()));
    this.starter = new ContainerStarter(context, this.execution, this.killer, this.marks, wake);
    this.probes = new PodProbes(
      { release, clock, timers, cri, probeNetwork, metrics, events, savePause },
      this.execution,
      wake,
    );
    this.messages = new TerminationMessages(context);
    this.terminator = new PodTerminator(context, this.killer);
  }

  fail(failure: PodFailure): void {
    if (!this.isOver) this.failure = failure;
    this.wake();
  }

  get isEnding(): boolean {
    return this.isGone || isTerminating(this.latest) || this.failure !== undefined || this.isOver;
  }

  *read(): Task<RuntimePod> {
    const runtime = yield* this.context.runtime.reading(this.pod.metadata.uid, {
      sandboxes: this.inRuntime.sandboxes,
      hasNoContainers: this.links.admission !== undefined && !this.starter.hasCreated,
    });
    this.inRuntime = runtime;
    this.killer.keepOnly(runningContainers(runtime));
    return runtime;
  }

  *readMarked(): Task<RuntimePod> {
    const hadSandbox = currentSandbox(this.inRuntime) !== undefined;
    let runtime = yield* this.read();
    if (
      hadSandbox &&
      runtime.sandboxes.length === 0 &&
      (yield* awaited(this.execution.resumeSandbox(this.knownPod())))
    ) {
      this.links.isResuming = true;
      runtime = yield* this.read();
    }
    runtime = yield* awaited(this.execution.withSavedRuns(() => this.knownPod(), runtime));
    for (const { id } of runtime.containers) this.rewound?.delete(id);
    if (!this.links.isResuming && plannedContainersOf(this.pod).some(({ name }) => !newestContainer(runtime, name)))
      runtime = withLostRuns(this.knownPod(), runtime, this.context.host.clock.now(), this.rewound);
    return withPastRounds(this.pod, this.marks.on(runtime));
  }

  knownPod(): Pod {
    return { ...this.pod, status: this.knownStatus() };
  }

  keepProbes(runtime: RuntimePod): void {
    const running = plannedContainersOf(this.pod).flatMap((spec) => {
      const container = newestContainer(runtime, spec.name);
      return container?.state === 'running' && container.mark !== 'inPostStart' ? { spec, container } : [];
    });
    this.probes.keep(this.pod, this.podIp(runtime), running, this.adopted);
  }

  /** What this kubelet last reported, with the conditions that others have written since. */
  knownStatus(): PodStatus {
    const own = this.context.statuses.current(this.pod.metadata.uid);
    if (!own) return this.pod.status;
    const foreign = (this.pod.status.conditions ?? []).filter((condition) => !isOwnCondition(condition));
    return { ...own, conditions: [...(own.conditions ?? []).filter(isOwnCondition), ...foreign] };
  }

  podIp(runtime: RuntimePod): string {
    const [ip = ''] = podAddresses(this.pod, currentSandbox(runtime), this.context.nodeIp);
    return ip;
  }

  volumeFields(): Parameters<NodeContext['volumes']['refresh']>[0] {
    const { nodeIp, allocatable } = this.context;
    return { pod: this.pod, podIps: [], nodeIp, allocatable, fail: (failure: PodFailure) => this.fail(failure) };
  }
}
