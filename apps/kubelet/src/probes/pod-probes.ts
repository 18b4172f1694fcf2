import type { Container, Pod } from '@orrery/api/objects';
import { SmallMap, type Timer } from '@orrery/runtime';
import type { PodExecution } from '../execution/pod-execution.ts';
import type { ProbeVerdicts } from '../pod-lifecycle/plan-pod.ts';
import type { RuntimeContainer } from '../pod-lifecycle/runtime-pod.ts';
import { ContainerProbes } from './container-probes.ts';
import type { ProbeContext } from './probe-context.ts';

const nothingKnown: ProbeVerdicts = { startup: 'unknown', liveness: 'unknown', readiness: 'unknown' };

export interface RunningContainer {
  readonly spec: Container;
  readonly container: RuntimeContainer;
}

/** The verdicts behind a status that an earlier kubelet has reported: a restart of the kubelet makes no container unready. */
export function adoptedVerdicts({ status }: Pod): ReadonlyMap<string, ProbeVerdicts> {
  const verdicts = new SmallMap<string, ProbeVerdicts>();
  for (const { containerID, ready, started } of [
    ...(status.containerStatuses ?? []),
    ...(status.initContainerStatuses ?? []),
  ]) {
    const id = containerID?.slice(containerID.indexOf('://') + 3);
    if (!id) continue;
    verdicts.set(id, {
      ...nothingKnown,
      startup: started ? 'success' : 'unknown',
      readiness: ready ? 'success' : 'unknown',
    });
  }
  return verdicts;
}

/** The probes of one pod's running containers. */
export class PodProbes {
  /** By container id: a restarted container begins anew. */
  private readonly containers = new SmallMap<string, ContainerProbes>();
  /** Only once a container has probes: it would keep an old version of every pod. */
  private probed: Pod | undefined;
  /** Ids of containers that are kept unready, with the timer of when that ends. */
  private readonly heldUnready = new SmallMap<string, Timer | undefined>();

  /** `changed` is called when a verdict changes. */
  constructor(
    private readonly context: ProbeContext,
    private readonly execution: PodExecution,
    private readonly changed: () => void,
  ) {}

  /** Probes exactly the containers given; those that are new here begin with the verdicts of `adopted`, by container id. */
  keep(
    pod: Pod,
    podIp: string,
    running: readonly RunningContainer[],
    adopted: ReadonlyMap<string, ProbeVerdicts>,
  ): void {
    this.holdUnready(pod, running);
    const wanted = new Set(running.map(({ container }) => container.id));
    for (const [id, probes] of this.containers) {
      if (wanted.has(id)) continue;
      probes.stop();
      this.containers.delete(id);
    }
    for (const { spec, container } of running) {
      if (!spec.startupProbe && !spec.livenessProbe && !spec.readinessProbe) continue;
      this.probed = pod;
      const known = this.containers.get(container.id);
      if (known) known.update(pod, podIp);
      else {
        const probing = this.execution.probing(spec, container);
        const start = { spec, container, podIp, probing, verdicts: adopted.get(container.id) ?? nothingKnown };
        this.containers.set(container.id, new ContainerProbes(this.context, pod, start, this.changed));
      }
    }
  }

  verdicts(containerId: string): ProbeVerdicts {
    const verdicts = this.containers.get(containerId)?.verdicts() ?? nothingKnown;
    return this.heldUnready.has(containerId) ? { ...verdicts, readiness: 'failure' } : verdicts;
  }

  /** For a pod that terminates: nothing is restarted any more, but services still use it while it is ready. */
  keepOnlyReadiness(): void {
    for (const probes of this.containers.values()) probes.stop(['startup', 'liveness']);
  }

  stop(): void {
    for (const probes of this.containers.values()) probes.stop();
    this.containers.clear();
    this.releaseUnready();
    if (this.probed) this.context.metrics.forget(this.probed);
  }

  private holdUnready(pod: Pod, running: readonly RunningContainer[]): void {
    this.releaseUnready();
    for (const { spec, container } of running) {
      const left = this.execution.unreadyFor(pod, spec, container);
      if (left === undefined) continue;
      const timer = Number.isFinite(left) ? this.context.timers.after(left, this.changed) : undefined;
      this.heldUnready.set(container.id, timer);
    }
  }

  private releaseUnready(): void {
    for (const timer of this.heldUnready.values()) timer?.cancel();
    this.heldUnready.clear();
  }
}
