import type { Pod } from '@orrery/api/objects';
import type { controlv1 } from '@orrery/proto';
import { OrderRefusedError } from '@orrery/service';
import type { NodeRegistration } from '../node/node-registration.ts';
import type { NodeBase } from '../node-parts.ts';
import { isTerminalPhase, isTerminating } from '../pod-lifecycle/pod-shape.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import type { PodWorkers } from '../pod-workers/pod-workers.ts';
import { mayTakeLong } from '../volumes/volumes-of-pod.ts';

/**
 * Takes a kubelet through a restore without a restart: the steady pods that the restore leaves alone keep their workers, and the others get new ones, as
 * they would from a new kubelet. It rejects the restore if anything else on the node could remember the discarded time.
 */
export class RestorePause {
  private readonly stopping = new AbortController();
  private isPaused = false;
  private work: Promise<void> | undefined;

  constructor(
    private readonly context: NodeContext,
    private readonly caches: Pick<NodeBase, 'pods' | 'services'>,
    private readonly workers: PodWorkers,
    private readonly registration: NodeRegistration,
  ) {}

  async begin({ podUids, namespaces }: controlv1.BeginRestore): Promise<void> {
    const stateful = (await this.context.execution.statefulPods?.(this.context)) ?? [];
    const [uids, changed] = [new Set([...podUids, ...stateful]), new Set(namespaces)];
    const discarded = this.workers
      .list()
      .filter((pod) => uids.has(pod.metadata.uid) || changed.has(pod.metadata.namespace ?? '') || !isSteady(pod));
    const obstacle = this.obstacle(discarded);
    if (obstacle) throw new OrderRefusedError(obstacle);
    this.isPaused = true;
    this.context.events.reset();
    this.work = this.workers.pause(discarded);
    return this.work;
  }

  end(order: controlv1.EndRestore): Promise<void> {
    if (!this.isPaused || this.stopping.signal.aborted) throw new OrderRefusedError('no restore has begun');
    this.work = this.resume(order, this.work);
    return this.work;
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    // Its error has gone to the sender of the order.
    await Promise.allSettled([this.work]);
  }

  private async resume(order: controlv1.EndRestore, pausing: Promise<void> | undefined): Promise<void> {
    const { signal } = this.stopping;
    await pausing;
    await this.caches.pods.caughtUp(String(order.podsRevision), signal);
    await this.caches.services.caughtUp(String(order.servicesRevision), signal);
    this.context.objects.clear();
    await this.workers.resume();
    if (order.nodeRevision > 0) this.registration.reportAgain();
    this.isPaused = false;
  }

  private obstacle(discarded: readonly Pod[]): string | undefined {
    const { execution, policy, state, hardware, claimedDevices, statuses, images } = this.context;
    if (this.isPaused || this.stopping.signal.aborted) return 'the kubelet is paused, or stops';
    if (!execution.resumeSandboxes) return 'containers are real';
    if (policy.staticPodPath) return 'the node may have static pods';
    if (policy.eviction.thresholds.length > 0 || state.isShuttingDown) return 'the node may end pods by itself';
    if (hardware.holders().length + claimedDevices.holders().length > 0) return 'pods hold CPUs or devices';
    if (discarded.some(({ spec }) => spec.volumes?.some(mayTakeLong))) return 'pods have volumes of a driver';
    return this.workers.areIdle && statuses.isFlushed && !images.isPulling ? undefined : 'pods are changing';
  }
}

/** Its worker has no backoff and no deadline. */
function isSteady(pod: Pod): boolean {
  const { spec, status } = pod;
  if (isTerminating(pod)) return false;
  if (isTerminalPhase(status.phase)) return true;
  const containers = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])];
  return (
    spec.activeDeadlineSeconds === undefined &&
    spec.ephemeralContainers === undefined &&
    containers.length > 0 &&
    containers.every(({ ready, restartCount }) => ready && restartCount === 0)
  );
}
