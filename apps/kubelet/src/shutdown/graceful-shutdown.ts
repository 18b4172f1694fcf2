import { stageOf } from '../configuration/shutdown-stages.ts';
import type { NodeRegistration } from '../node/node-registration.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import type { PodWorkers } from '../pod-workers/pod-workers.ts';
import { waitAtMost } from '../timing/wait-at-most.ts';
import type { ShutdownNotice } from './shutdown-notice.ts';

const terminated = {
  reason: 'Terminated',
  message: 'Pod was terminated in response to imminent node shutdown.',
  isDisruption: true,
};

/** Stops the pods of a machine that shuts down, stage by stage; the node is not ready and takes no pods meanwhile. */
export class GracefulShutdown {
  private readonly stopping = new AbortController();
  private watch: Awaited<ReturnType<ShutdownNotice>> | undefined;

  constructor(
    private readonly context: NodeContext,
    private readonly workers: PodWorkers,
    private readonly registration: NodeRegistration,
    private readonly notice: ShutdownNotice,
  ) {}

  async start(): Promise<void> {
    this.watch = await this.notice((isShuttingDown) => this.changed(isShuttingDown));
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.watch?.stop();
  }

  private async changed(isShuttingDown: boolean): Promise<void> {
    const { state, policy, host, statuses } = this.context;
    if (state.isShuttingDown === isShuttingDown) return;
    state.isShuttingDown = isShuttingDown;
    this.registration.event(
      'Normal',
      'Shutdown',
      `Shutdown manager detected shutdown ${isShuttingDown ? 'event' : 'cancellation'}`,
    );
    this.registration.refresh();
    for (const stage of policy.shutdownStages) {
      if (!state.isShuttingDown || this.stopping.signal.aborted) return;
      const pods = this.workers.active().filter((pod) => stageOf(pod, policy.shutdownStages) === stage);
      const ends = pods.map(async (pod) => {
        await this.workers.fail(pod, { ...terminated, graceSecondsMax: stage.seconds });
        await statuses.flushed(pod.metadata.uid);
      });
      await waitAtMost(host.timers, stage.seconds * 1000, Promise.all(ends), this.stopping.signal);
    }
  }
}
