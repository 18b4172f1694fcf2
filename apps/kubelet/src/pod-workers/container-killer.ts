import type { Container, Pod } from '@orrery/api/objects';
import { isCriNotFound } from '@orrery/cri';
import { errorMessage, type Milliseconds, SmallMap } from '@orrery/runtime';
import type { RuntimeContainer } from '../pod-lifecycle/runtime-pod.ts';
import { runHook } from './lifecycle-hook.ts';
import type { NodeContext } from './node-context.ts';

export interface KillOrder {
  readonly pod: Pod;
  /** Undefined for a container that no pod's spec knows any more. */
  readonly spec: Container | undefined;
  readonly container: Pick<RuntimeContainer, 'id' | 'name'>;
  readonly podIp: string;
  readonly gracePeriodSeconds: number;
  /** What the `Killing` event says. */
  readonly message: string;
}

interface Kill {
  /** When SIGKILL comes. */
  deadline: Milliseconds;
  /** The deadline that the runtime is told once the hook has ended; undefined until the container's turn has come. */
  ordered?: Milliseconds | undefined;
  readonly hook: Promise<void>;
  readonly endOfHook: AbortController;
}

/** A hook may eat up the grace period; a container still gets this long. */
const graceMinSeconds = 2;
const retryDelay: Milliseconds = 500;

/** Stops containers of one pod without making its worker wait: preStop hook, SIGTERM, grace period, SIGKILL. */
export class ContainerKiller {
  /** By container id, until the container has ended. */
  private readonly kills = new SmallMap<string, Kill>();

  /** `wake` asks for a sync, at once or after a delay. */
  constructor(
    private readonly context: NodeContext,
    private readonly wake: (delay?: Milliseconds) => void,
  ) {}

  get isKilling(): boolean {
    return this.kills.size > 0;
  }

  /** Begins the grace period and the hook, without the signal. Asking again with less time cuts both short; otherwise it changes nothing. */
  announce(order: KillOrder): Kill {
    const deadline = this.context.host.clock.now() + order.gracePeriodSeconds * 1000;
    let kill = this.kills.get(order.container.id);
    if (!kill) {
      this.context.events.containerEvent(order.pod, order.container.name, 'Normal', 'Killing', order.message);
      const endOfHook = new AbortController();
      kill = { deadline, endOfHook, hook: this.runPreStop(order, endOfHook) };
      this.kills.set(order.container.id, kill);
    } else if (deadline < kill.deadline) {
      kill.deadline = deadline;
      kill.endOfHook.abort();
    }
    return kill;
  }

  /** As `announce`, and the signal follows the hook. */
  kill(order: KillOrder): void {
    const kill = this.announce(order);
    if (kill.ordered === kill.deadline) return;
    kill.ordered = kill.deadline;
    this.stop(order, kill).then(
      () => this.wake(),
      (error: unknown) => {
        this.context.host.logger.warn('container not stopped', { container: order.container.id, error });
        kill.ordered = undefined;
        this.wake(retryDelay);
      },
    );
  }

  /** Gives up the hooks of all other containers: they have ended, or the kubelet does. */
  keepOnly(running: readonly RuntimeContainer[]): void {
    for (const [id, { endOfHook }] of this.kills) {
      if (running.some((run) => run.id === id)) continue;
      this.kills.delete(id);
      endOfHook.abort();
    }
  }

  private async runPreStop(
    { pod, spec, container, podIp, gracePeriodSeconds }: KillOrder,
    end: AbortController,
  ): Promise<void> {
    const handler = spec?.lifecycle?.preStop;
    if (!handler || gracePeriodSeconds === 0) return;
    const graceMs = gracePeriodSeconds * 1000;
    const target = { pod, container: spec, containerId: container.id, podIp };
    try {
      await Promise.race([
        runHook(this.context, handler, target, graceMs, end.signal),
        this.context.host.timers.sleep(graceMs, end.signal),
      ]);
    } catch (error) {
      if (end.signal.aborted) return;
      const message = `PreStopHook failed: ${errorMessage(error)}`;
      this.context.events.containerEvent(pod, container.name, 'Warning', 'FailedPreStopHook', message);
    } finally {
      end.abort();
    }
  }

  private async stop({ container, gracePeriodSeconds }: KillOrder, kill: Kill): Promise<void> {
    await kill.hook;
    if (!this.kills.has(container.id)) return;
    const left = Math.ceil((kill.deadline - this.context.host.clock.now()) / 1000);
    const timeout = BigInt(gracePeriodSeconds === 0 ? 0 : Math.max(left, graceMinSeconds));
    try {
      await this.context.cri.stopContainer({ containerId: container.id, timeout });
    } catch (error) {
      if (!isCriNotFound(error)) throw error;
    }
  }
}
