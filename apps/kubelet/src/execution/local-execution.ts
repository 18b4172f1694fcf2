import type { Container, Pod } from '@orrery/api/objects';
import { type RunCheck, requireProgramKey, scriptValues } from '@orrery/api/simulation';
import type { Milliseconds } from '@orrery/runtime';
import type { LocalPodAccess } from '@orrery/service';
import type { WaitingReason } from '../pod-lifecycle/container-statuses.ts';
import { hasMappedImage } from '../pod-lifecycle/pod-shape.ts';
import type { RuntimeContainer } from '../pod-lifecycle/runtime-pod.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import type { Probing } from './pod-execution.ts';
import { SimulatedExecution, type SimulatedNode } from './simulated-execution.ts';

/** A simulated pod whose containers run a local binary for as long as their image is mapped. */
export class LocalExecution extends SimulatedExecution {
  constructor(
    context: NodeContext,
    node: SimulatedNode,
    private readonly localPods: LocalPodAccess,
  ) {
    super(context, node);
  }

  override probing(spec: Container, run: RuntimeContainer): Probing {
    const local = this.localPods.processOf(run.id);
    if (!local) return super.probing(spec, run);
    // A process starts no faster when the cluster's clock is advanced, and does not stop when it is paused.
    const time = this.context.host.real ?? this.context.host;
    return { time, startedAt: time.clock.now(), isRebuilt: local.isRebuilt, isInDebugger: () => local.isSuspended() };
  }

  override annotate(pod: Pod, container: Container, annotations: Record<string, string>): void {
    super.annotate(pod, container, annotations);
    if (scriptValues(container.name, pod.metadata.annotations ?? {})('require-program') === 'true')
      annotations[requireProgramKey] = 'true';
  }

  override waiting(pod: Pod, container: Container): WaitingReason | undefined {
    return this.localPods.isMapped(container.image ?? '') ? undefined : super.waiting(pod, container);
  }

  override unreadyFor(pod: Pod, spec: Container, run: RuntimeContainer): Milliseconds | undefined {
    return this.localPods.processOf(run.id) ? undefined : super.unreadyFor(pod, spec, run);
  }

  override isOutdated({ image = '' }: Container, { id }: RuntimeContainer): boolean {
    return this.localPods.isOutdated(id, image);
  }

  protected override isSimulated({ image = '' }: Container): boolean {
    return !this.localPods.isMapped(image);
  }

  protected override runCheck(pod: Pod, container: Container): RunCheck | undefined {
    const check = super.runCheck(pod, container);
    // Which container is the operator is a guess, and the user's mapping knows better.
    return check?.operator !== undefined && hasMappedImage(pod, this.localPods) ? undefined : check;
  }
}
