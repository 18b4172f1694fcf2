import { pauseFor } from '@orrery/cluster';
import type { Life, Logger, Milliseconds, Timer, Timers } from '@orrery/runtime';
import type { ProcessControl } from '@orrery/service';

/** Until a killed service is started again: about what a process takes. */
const restartDelay: Milliseconds = 500;

export interface Supervised {
  crash(unit: string): Promise<void>;
  /** Does not move time. */
  launch(unit: string): Promise<void>;
}

/** Plays the kernel and the launcher for faults: it pauses and kills the services of a test cluster, and starts killed ones again. */
export class Supervisor {
  private readonly pending = new Map<string, Timer>();

  constructor(
    private readonly cluster: Supervised,
    private readonly timers: Timers,
    private readonly logger: Logger,
  ) {}

  controlOf(unit: string, life: Life): ProcessControl {
    return {
      kill: () =>
        this.later(unit, 0, () => {
          void this.cluster.crash(unit);
          this.restart(unit);
        }),
      pause: (duration) => pauseFor(life, duration, this.timers),
    };
  }

  /** The test takes the unit into its own hands. */
  release(unit: string): void {
    this.pending.get(unit)?.cancel();
    this.pending.delete(unit);
  }

  private restart(unit: string): void {
    this.later(unit, restartDelay, () =>
      this.cluster.launch(unit).catch((error: unknown) => {
        this.logger.error('a killed service did not start again', { unit, error });
        this.restart(unit);
      }),
    );
  }

  private later(unit: string, delay: Milliseconds, step: () => void): void {
    this.release(unit);
    this.pending.set(unit, this.timers.after(delay, step));
  }
}
