import { errorMessage, type Logger, type Timers, WorkLoop } from '@orrery/runtime';

/** Waits between a failed synchronization and the next attempt. */
const retryDelayMs = 1_000;

/** A `WorkLoop` for a synchronization that throws when it fails: it needs no start, has no interval, and keeps the last error for health checks. */
export class CoalescedSync {
  private readonly loop: WorkLoop;
  /** Why the last synchronization failed. */
  problem: string | undefined;

  constructor(
    private readonly sync: () => Promise<void>,
    timers: Timers,
    private readonly logger: Logger,
  ) {
    this.loop = new WorkLoop(() => this.attempt(), { name: 'sync', retryDelay: retryDelayMs }, timers, logger);
    this.loop.startLater();
  }

  /** Something has changed. */
  request(): void {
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
    try {
      await this.sync();
      this.problem = undefined;
      return true;
    } catch (error) {
      this.problem = errorMessage(error);
      this.logger.error('synchronization failed', { error });
      return false;
    }
  }
}
