import type { controlv1 } from '@orrery/proto';
import type { Host, Timer, Timers } from '@orrery/runtime';
import { OrderRefusedError } from './order-refused-error.ts';

/** A provider whose service need not restart for a save of volumes, found as `HealthCheck` is. Throws `OrderRefusedError` where it does need to. */
export interface SaveFollower {
  pauseForSave(order: controlv1.PauseForSave): Promise<void>;
}

/** Holds back a node service's work while containers are frozen and volumes are copied. */
export class SavePause {
  /** How many pauses have ended. Work during which this changes has overlapped one. */
  endedCount = 0;
  private current: (PromiseWithResolvers<void> & { expiry?: Timer }) | undefined;
  private readonly inProgress = new Set<Promise<unknown>>();
  private readonly timers: Timers;

  constructor(host: Pick<Host, 'timers' | 'real'>) {
    this.timers = (host.real ?? host).timers;
  }

  /** Resolves at the end of the pause; `undefined` while there is none. */
  get end(): Promise<void> | undefined {
    return this.current?.promise;
  }

  /** Begins `work` outside of a pause. The beginning of a pause waits for it, so it must not call `guard` itself. */
  async guard<T>(work: () => Promise<T>): Promise<T> {
    while (this.end) await this.end;
    const result = work();
    this.inProgress.add(result);
    return result.finally(() => this.inProgress.delete(result));
  }

  /** Takes effect at once, and resolves when no guarded work runs. Throws `OrderRefusedError`. */
  async carryOut({ durationMs, continues }: controlv1.PauseForSave): Promise<void> {
    if (continues && !this.current) throw new OrderRefusedError('it is no longer paused');
    if (durationMs === 0) return this.stop();
    this.current ??= Promise.withResolvers();
    this.current.expiry?.cancel();
    this.current.expiry = this.timers.after(durationMs, () => this.stop());
    await Promise.allSettled(this.inProgress);
  }

  /** Ends the pause, if there is one. */
  stop(): void {
    const { current } = this;
    if (!current) return;
    this.current = undefined;
    this.endedCount += 1;
    current.expiry?.cancel();
    current.resolve();
  }
}
