import type { Container, Pod, Probe } from '@orrery/api/objects';
import type * as cri from '@orrery/proto/cri';
import type { Host, Milliseconds, Task } from '@orrery/runtime';
import type { WaitingReason } from '../pod-lifecycle/container-statuses.ts';
import type { ReportedRun } from '../pod-lifecycle/reported-runs.ts';
import type { RuntimeContainer } from '../pod-lifecycle/runtime-pod.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import type { ProbeResult } from '../probes/probe-run.ts';

export type ProbeKind = 'startup' | 'liveness' | 'readiness';

/** How a node runs its pods: as real containers, simulated, or with local binaries. `chooseExecution` decides it once. */
export interface NodeExecution {
  forPod(context: NodeContext, uid: string): PodExecution;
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

/** What a pod's worker needs beyond CRI. An absent method leaves the kubelet's usual behaviour. */
export interface PodExecution {
  /** The runtime never finishes a start after its call has returned. */
  readonly startsWithinCall: boolean;
  probing(spec: Container, run: RuntimeContainer): Probing;
  /** Given the worker's syncs when they begin. */
  during?(syncs: Promise<void>): void;
  /** Precedes each sync. */
  update?(pod: Pod, running: readonly RuntimeContainer[]): Task<void>;
  /** Why the container must not start now. */
  waiting?(pod: Pod, container: Container): WaitingReason | undefined;
  /** The container as the image puller is to see it. */
  forPull?(container: Container): Container;
  /** Adds to the annotations with which the container is created. */
  annotate?(pod: Pod, container: Container, annotations: Record<string, string>): void;
  started?(pod: Pod, container: Container, annotations: Record<string, string>): void;
  /** For how much longer a running container is unready, whatever its probes say. May be `Infinity`. */
  unreadyFor?(pod: Pod, spec: Container, run: RuntimeContainer): Milliseconds | undefined;
  /** Whether a new run would execute another program than this one. */
  isOutdated?(spec: Container, run: RuntimeContainer): boolean;
  /** Whether a restore starts the container's program again, instead of continuing the reported run. */
  startsAnew?(container: Container): boolean;
  /** For a pod that a restarted runtime has forgotten. True if it has its sandbox back, and its containers are to be resumed. */
  resumeSandbox?(pod: Pod): Promise<boolean>;
  /** The configuration with which the runtime recreates a reported run. */
  resumed?(config: cri.ContainerConfig, run: ReportedRun): cri.ContainerConfig;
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
