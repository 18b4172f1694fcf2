import type { Container, Pod, PodStatus } from '@orrery/api/objects';
import { savedIpsAnnotation } from '@orrery/cri';
import type { Eventually, Milliseconds } from '@orrery/runtime';
import type { LocalPodAccess } from '@orrery/service';
import type { RuntimeContainer, RuntimePod } from '../pod-lifecycle/runtime-pod.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import { SavedRuns } from '../restore/saved-runs.ts';
import { PodExecution, type Probing } from './pod-execution.ts';

/** A container that is not ready so long after a restore is treated as any other. */
const recoveryMax: Milliseconds = 90_000;

/** A pod of real containers. In a mapped image, the runtime puts a local binary in place of the image's program. */
export class ContainerExecution extends PodExecution {
  readonly startsWithinCall = false;
  /** Of a restored pod. */
  private readonly savedIps: string | undefined;
  private readonly savedRuns: SavedRuns | undefined;
  /** The names of containers, and until when on the real monotonic clock. */
  private readonly recovering: { readonly names: Set<string>; readonly until: Milliseconds } | undefined;

  /** `isRestored`: a restore has removed the containers that the pod's status reports. */
  constructor(
    private readonly context: NodeContext,
    { metadata, status }: Pod,
    private readonly mappings: Pick<LocalPodAccess, 'isMapped' | 'isOutdated'> | undefined,
    isRestored: boolean,
  ) {
    super();
    if (status.containerStatuses) this.savedRuns = new SavedRuns(context, metadata.uid);
    if (!isRestored) return;
    this.savedIps = status.podIPs?.map(({ ip }) => ip).join();
    this.recovering = { names: new Set(readyContainers(status)), until: this.realTime + recoveryMax };
  }

  /** A process starts no faster when the cluster's clock is advanced, and does not stop when it is paused. */
  probing({ name, image = '' }: Container, { startedAt, restartCount }: RuntimeContainer): Probing {
    const { real, clock } = this.context.host;
    const isRebuilt = restartCount > 0 && (this.isRecovering(name) || this.mappings?.isMapped(image));
    if (!real) return { time: this.context.host, startedAt, isRebuilt };
    // Once the clock has been moved, a timestamp no longer says for how long the process has run.
    const isMoved = Math.abs(clock.now() - real.clock.now()) > 1_000;
    return { time: real, startedAt: isMoved ? real.clock.now() : Math.min(startedAt, real.clock.now()), isRebuilt };
  }

  /** An advance would otherwise skip minutes while runc starts a container. */
  override during(syncs: Promise<void>): void {
    this.context.host.timers.hold?.(syncs);
  }

  /** A mapped image need not exist, and a rebuild must not wait for a registry. */
  override forPull(container: Container): Container {
    return this.mappings?.isMapped(container.image ?? '')
      ? { ...container, imagePullPolicy: 'IfNotPresent' }
      : container;
  }

  /** Init containers and programs may have written the pod's addresses to its volumes. A pod cannot ask for addresses itself. */
  override annotateSandbox(annotations: Record<string, string>): void {
    if (this.savedIps) annotations[savedIpsAnnotation] = this.savedIps;
    else delete annotations[savedIpsAnnotation];
  }

  override reported(status: PodStatus): void {
    if (this.recovering?.names.size) for (const name of readyContainers(status)) this.recovering.names.delete(name);
  }

  override isRecovering(name: string): boolean {
    return this.recovering?.names.has(name) === true && this.realTime < this.recovering.until;
  }

  override withSavedRuns(pod: () => Pod, runtime: RuntimePod): Eventually<RuntimePod> {
    return this.savedRuns?.addTo(pod, runtime) ?? runtime;
  }

  override started(pod: Pod, { name, resources }: Container): void {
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

  override isOutdated({ image = '' }: Container, { id }: RuntimeContainer): boolean {
    return this.mappings?.isOutdated(id, image) === true;
  }

  private get realTime(): Milliseconds {
    const { host } = this.context;
    return (host.real ?? host).clock.monotonic();
  }
}

function readyContainers({ initContainerStatuses = [], containerStatuses = [] }: PodStatus): string[] {
  return [...initContainerStatuses, ...containerStatuses].flatMap(({ name, ready, state }) =>
    ready && state?.running ? name : [],
  );
}
