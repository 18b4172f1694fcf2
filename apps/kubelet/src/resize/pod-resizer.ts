import type { Pod } from '@orrery/api/objects';
import type * as cri from '@orrery/proto/cri';
import { awaited, errorMessage, type Task } from '@orrery/runtime';
import { needsRestartToResize } from '../pod-lifecycle/plan-pod.ts';
import type { ResizeNote } from '../pod-lifecycle/pod-conditions.ts';
import { plannedContainersOf } from '../pod-lifecycle/pod-shape.ts';
import { haveSameSize, resizeMessage } from '../pod-lifecycle/pod-size.ts';
import {
  newestContainer,
  type RuntimeContainer,
  type RuntimePod,
  runningContainers,
} from '../pod-lifecycle/runtime-pod.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import { containerResources, podResources } from '../resources/linux-resources.ts';

interface Change {
  readonly run: RuntimeContainer;
  readonly linux: cri.LinuxContainerResources;
}

/** Brings the cgroups of one pod and of its running containers to the size that the node has granted. Every step may be repeated. */
export class PodResizer {
  /** The condition `PodResizeInProgress`, while there is one. */
  progress: ResizeNote | undefined;
  /** The pod in the size that it is being brought to, or has. */
  private target: Pod;

  constructor(
    private readonly context: NodeContext,
    pod: Pod,
  ) {
    this.target = pod;
    const begun = pod.status.conditions?.find(({ type }) => type === 'PodResizeInProgress');
    this.progress = begun && { generation: begun.observedGeneration };
  }

  /** Takes note of the granted size. */
  aimAt(pod: Pod): void {
    if (pod !== this.target && !haveSameSize(pod, this.target)) {
      const { generation } = pod.metadata;
      this.progress = { generation };
      this.context.events.event(pod, 'Normal', 'ResizeStarted', resizeMessage('started', pod, generation));
    }
    this.target = pod;
  }

  /** False: it failed and has to be tried again. The pod's cgroup grows before its containers and shrinks after them, as the kernel demands. */
  *resize(runtime: RuntimePod): Task<boolean> {
    if (!this.progress) return true;
    const {
      target: pod,
      progress: { generation },
    } = this;
    const { cri, cgroups, events } = this.context;
    const { changes, waitsForRestart } = this.changes(runtime);
    try {
      yield* awaited(this.checkMemory(changes, waitsForRestart ? [] : runningContainers(runtime)));
      yield* awaited(cgroups.widen(pod));
      for (const { run, linux } of changes) {
        yield* awaited(
          cri.updateContainerResources({ containerId: run.id, linux, windows: undefined, annotations: {} }),
        );
      }
      if (waitsForRestart) return true;
      yield* awaited(cgroups.fit(pod));
    } catch (error) {
      const message = errorMessage(error);
      if (!this.progress.reason)
        events.event(pod, 'Warning', 'ResizeError', resizeMessage('error', pod, generation, message));
      this.progress = { generation, reason: 'Error', message };
      return false;
    }
    this.progress = undefined;
    events.event(pod, 'Normal', 'ResizeCompleted', resizeMessage('completed', pod, generation));
    return true;
  }

  private changes(runtime: RuntimePod): { changes: Change[]; waitsForRestart: boolean } {
    const changes: Change[] = [];
    let waitsForRestart = false;
    for (const container of plannedContainersOf(this.target)) {
      const run = newestContainer(runtime, container.name);
      if (run?.state !== 'running') continue;
      const linux = containerResources(this.target, container, this.context.memoryCapacity);
      const differs = (['cpuShares', 'cpuQuota', 'memoryLimitInBytes'] as const).some(
        (name) => run.resources?.[name] !== linux[name],
      );
      if (needsRestartToResize(this.target, container, run)) waitsForRestart = true;
      else if (differs) changes.push({ run, linux });
    }
    return { changes, waitsForRestart };
  }

  /** Throws where a lower limit would make the kernel kill a container. */
  private async checkMemory(changes: readonly Change[], running: readonly RuntimeContainer[]): Promise<void> {
    const check = async (
      subject: string,
      limit: bigint,
      before: bigint | undefined,
      runs: readonly RuntimeContainer[],
    ) => {
      if (limit === 0n || (before && limit >= before)) return;
      const answers = await Promise.all(runs.map(({ id }) => this.context.cri.containerStats({ containerId: id })));
      const used = answers.reduce((sum, { stats }) => sum + (stats?.memory?.usageBytes?.value ?? 0n), 0n);
      if (used < limit) return;
      throw new Error(
        `cannot decrease memory limits: attempting to set ${subject} memory limit (${limit}) below current usage (${used})`,
      );
    };
    for (const { run, linux } of changes) {
      await check(`container "${run.name}"`, linux.memoryLimitInBytes, run.resources?.memoryLimitInBytes, [run]);
    }
    await check(
      'pod',
      podResources(this.target).memoryLimitInBytes,
      this.context.cgroups.memoryLimitOf(this.target),
      running,
    );
  }
}
