import type { Container, Pod, PodStatus } from '@orrery/api/objects';
import type { LocalPodAccess } from '@orrery/service';
import type { RuntimeContainer } from '../pod-lifecycle/runtime-pod.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import type { PodExecution, Probing } from './pod-execution.ts';

/** A pod of real containers. In a mapped image, the runtime puts a local binary in place of the image's program. */
export class ContainerExecution implements PodExecution {
  readonly startsWithinCall = false;

  constructor(
    private readonly context: NodeContext,
    private readonly mappings: Pick<LocalPodAccess, 'isMapped' | 'isOutdated'> | undefined,
    /** Until the pod is Ready again. */
    private isRestored: boolean,
  ) {}

  /** A process starts no faster when the cluster's clock is advanced, and does not stop when it is paused. */
  probing({ image = '' }: Container, { startedAt, restartCount }: RuntimeContainer): Probing {
    const { real, clock } = this.context.host;
    const isRebuilt = restartCount > 0 && (this.isRestored || this.mappings?.isMapped(image));
    if (!real) return { time: this.context.host, startedAt, isRebuilt };
    // Once the clock has been moved, a timestamp no longer says for how long the process has run.
    const isMoved = Math.abs(clock.now() - real.clock.now()) > 1_000;
    return { time: real, startedAt: isMoved ? real.clock.now() : Math.min(startedAt, real.clock.now()), isRebuilt };
  }

  /** An advance would otherwise skip minutes while runc starts a container. */
  during(syncs: Promise<void>): void {
    this.context.host.timers.hold?.(syncs);
  }

  /** A mapped image need not exist, and a rebuild must not wait for a registry. */
  forPull(container: Container): Container {
    return this.mappings?.isMapped(container.image ?? '')
      ? { ...container, imagePullPolicy: 'IfNotPresent' }
      : container;
  }

  reported({ containerStatuses }: PodStatus): void {
    if (containerStatuses?.every(({ ready }) => ready)) this.isRestored = false;
  }

  started(pod: Pod, { name, resources }: Container): void {
    const { cgroups, events } = this.context;
    if (
      cgroups.enforcesLimits ||
      ![resources, pod.spec.resources].some((one) => one?.limits?.cpu ?? one?.limits?.memory)
    )
      return;
    const message =
      'CPU and memory limits are not enforced: this rootless node has no delegated cgroup v2; see orrery doctor';
    events.containerEvent(pod, name, 'Warning', 'LimitsNotEnforced', message);
  }

  isOutdated({ image = '' }: Container, { id }: RuntimeContainer): boolean {
    return this.mappings?.isOutdated(id, image) === true;
  }
}
