import type { Container, Pod, PodStatus, Probe } from '@orrery/api/objects';
import type * as cri from '@orrery/proto/cri';
import type { Eventually, Host, Milliseconds, Task } from '@orrery/runtime';
import type { WaitingReason } from '../pod-lifecycle/container-statuses.ts';
import type { ReportedRun } from '../pod-lifecycle/reported-runs.ts';
import type { RuntimeContainer, RuntimePod } from '../pod-lifecycle/runtime-pod.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import type { ProbeResult } from '../probes/probe-run.ts';

export type ProbeKind = 'startup' | 'liveness' | 'readiness';

/** How a node runs its pods: as real containers, simulated, or with local binaries. `chooseExecution` decides it once. */
export interface NodeExecution {
  forPod(context: NodeContext, pod: Pod): PodExecution;
  /** Gives the runtime the sandboxes of restored pods, and returns their uids. Absent where the runtime cannot recreate what a status reports. */
  resumeSandboxes?(
    context: NodeContext,
    pods: readonly Pod[],
    hasWorker: (uid: string) => boolean,
  ): Promise<Set<string>>;
  /** The uids of the pods that a restore must set up again even if their objects stay. */
  statefulPods?(context: NodeContext): Promise<Set<string>>;
  /** A restore has left none of the containers of these pods, by uid. */
  restartsAll?(uids: readonly string[]): void;
  /** The time in which pods use up memory and disk. Default: the cluster's. */
  usageTime?(host: Host): Host['real'];
  /** Calls `listener` whenever containers may have become outdated, until the result is called. */
  onProgramsChanged?(listener: () => void): () => void;
}

/** What a pod's worker needs beyond CRI. Each hook here has the kubelet's usual behaviour. Workers get an instance through `withOnlyHooks`. */
export abstract class PodExecution {
  /** The runtime never finishes a start after its call has returned. */
  abstract readonly startsWithinCall: boolean;

  abstract probing(spec: Container, run: RuntimeContainer): Probing;

  /** Given the worker's syncs when they begin. */
  during(_syncs: Promise<void>): void {}

  /** Precedes each sync. */
  update(_pod: Pod, _running: readonly RuntimeContainer[]): Task<void> | undefined {
    return undefined;
  }

  /** Why the container must not start now. */
  waiting(_pod: Pod, _container: Container): WaitingReason | undefined {
    return undefined;
  }

  /** The container as the image puller is to see it. */
  forPull(container: Container): Container {
    return container;
  }

  /** Changes the annotations with which a sandbox is created. */
  annotateSandbox(_annotations: Record<string, string>): void {}

  /** Adds to the annotations with which the container is created. */
  annotate(_pod: Pod, _container: Container, _annotations: Record<string, string>): void {}

  started(_pod: Pod, _container: Container, _annotations: Record<string, string>): void {}

  /** Given each status of the pod. */
  reported(_status: PodStatus): void {}

  /** For how much longer a running container is unready, whatever its probes say. May be `Infinity`. */
  unreadyFor(_pod: Pod, _spec: Container, _run: RuntimeContainer): Milliseconds | undefined {
    return undefined;
  }

  /** Whether a new run would execute another program than this one. */
  isOutdated(_spec: Container, _run: RuntimeContainer): boolean {
    return false;
  }

  /** Whether the container was ready when it was saved, and has not been since the restore. */
  isRecovering(_name: string): boolean {
    return false;
  }

  /** Adds the finished runs that a restore has removed from the runtime, and that must not run again. */
  withSavedRuns(_pod: () => Pod, runtime: RuntimePod): Eventually<RuntimePod> {
    return runtime;
  }

  /** Whether a restore starts the container's program again, instead of continuing the reported run. */
  startsAnew(_container: Container): boolean {
    return false;
  }

  /** For a pod that a restarted runtime has forgotten. True if it has its sandbox back, and its containers are to be resumed. */
  resumeSandbox(_pod: Pod): Eventually<boolean> {
    return false;
  }

  /** The configuration with which the runtime recreates a reported run. */
  resumed(config: cri.ContainerConfig, _run: ReportedRun): cri.ContainerConfig {
    return config;
  }
}

/** Does not compile for a class with a public member that `PodExecution` lacks, which no worker could call. */
export function withOnlyHooks<T extends PodExecution>(
  execution: T & Record<Exclude<keyof T, keyof PodExecution>, never>,
): PodExecution {
  return execution;
}

/** How one run of a container is probed. */
export interface Probing {
  /** The time in which its program runs. */
  readonly time: Pick<Host, 'clock' | 'timers'>;
  /** On that clock. */
  readonly startedAt: Milliseconds;
  /** A probe that has succeeded keeps doing so, and an advance may skip it. */
  readonly isRepeatable?: boolean;
  /** Somebody waits for this run, which follows a rebuild or a restore. */
  readonly isRebuilt?: boolean;
  /** The result, where the probe is not to be sent. */
  prescribed?(pod: Pod, kind: ProbeKind, probe: Probe): ProbeResult | undefined;
  isInDebugger?(): Promise<boolean>;
}
