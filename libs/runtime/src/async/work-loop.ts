import type { Logger } from '../log/logger.ts';
import { backoffDelay } from '../time/backoff.ts';
import type { Milliseconds } from '../time/clock.ts';
import type { Timer, Timers } from '../time/timers.ts';

export interface WorkLoopOptions {
  readonly name: string;
  /** Work is done at least this often. Default: only when woken, and after a failure. */
  readonly interval?: Milliseconds;
  /** The pause after the first failure; each further one doubles it, up to `interval`. Without an interval it stays the same. */
  readonly retryDelay: Milliseconds;
}

/** Does one piece of level-triggered work again and again: when woken, at intervals, and after failures; never twice at once. */
export class WorkLoop {
  private running: Promise<void> | undefined;
  private again = false;
  private started = false;
  private timer: Timer | undefined;
  private failures = 0;

  constructor(
    /** Resolves to false where it should be tried again soon. */
    private readonly work: () => Promise<boolean>,
    private readonly options: WorkLoopOptions,
    private readonly timers: Timers,
    private readonly logger: Logger,
  ) {}

  start(): void {
    this.started = true;
    this.wake();
  }

  /** For work that has just been done: the first run is after an interval. */
  startLater(): void {
    this.started = true;
    this.wakeAfterPause();
  }

  /** Resolves when the work of all wake-ups so far has been attempted. */
  async settled(): Promise<void> {
    await this.running;
  }

  async stop(): Promise<void> {
    this.started = false;
    this.timer?.cancel();
    await this.running;
  }

  /** What has changed before this call is seen by a run that begins after it. */
  wake(): void {
    if (!this.started) return;
    this.again = true;
    this.running ??= this.run();
  }

  private async run(): Promise<void> {
    this.timer?.cancel();
    // `running` is set before the work begins, so that work which wakes the loop does not start a second run.
    await Promise.resolve();
    while (this.again && this.started) {
      this.again = false;
      const done = await this.safely();
      this.failures = done ? 0 : this.failures + 1;
    }
    // In the same turn in which nothing was left to do, so that no wake-up is lost.
    this.running = undefined;
    if (this.started) this.wakeAfterPause();
  }

  private async safely(): Promise<boolean> {
    try {
      return await this.work();
    } catch (error) {
      if (this.started) this.logger.warn('work failed and will be repeated', { work: this.options.name, error });
      return false;
    }
  }

  private wakeAfterPause(): void {
    const pause = this.pause();
    if (pause !== undefined) this.timer = this.timers.after(pause, () => this.wake());
  }

  private pause(): Milliseconds | undefined {
    const { interval, retryDelay } = this.options;
    if (this.failures === 0) return interval;
    return backoffDelay({ initialMs: retryDelay, maxMs: interval ?? retryDelay }, this.failures - 1);
  }
}
