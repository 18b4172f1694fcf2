import { errorMessage, type Logger, type Timers, WorkLoop } from '@orrery/runtime';
import { noteTrigger } from '../cause/current-trigger.ts';

/** Waits between a failed synchronization and the next attempt. */
const retryDelayMs = 1_000;

/** A `WorkLoop` for a synchronization that throws when it fails: it needs no start, has no interval, and keeps the last error for health checks. */
export class CoalescedSync {
  private readonly loop: WorkLoop;
  private triggers: number[] = [];
  /** Why the last synchronization failed. */
  problem: string | undefined;

  /** `sync` gets the revisions whose handlers requested it, for `withCause`. */
  constructor(
    private readonly sync: (triggers: readonly number[]) => Promise<void>,
    timers: Timers,
    private readonly logger: Logger,
  ) {
    this.loop = new WorkLoop(() => this.attempt(), { name: 'sync', retryDelay: retryDelayMs }, timers, logger);
    this.loop.startLater();
  }

  /** Something has changed. */
  request(): void {
    noteTrigger(this.triggers);
    this.loop.wake();
  }

  /** Resolves when all that was requested so far has been tried. */
  settled(): Promise<void> {
    return this.loop.settled();
  }

  /** Resolves when nothing runs any more. */
  stop(): Promise<void> {
    return this.loop.stop();
  }

  private async attempt(): Promise<boolean> {
    const { triggers } = this;
    this.triggers = [];
    try {
      await this.sync(triggers);
      this.problem = undefined;
      return true;
    } catch (error) {
      if (this.triggers.length === 0) this.triggers = triggers;
      this.problem = errorMessage(error);
      this.logger.error('synchronization failed', { error });
      return false;
    }
  }
}
