import { awaited, driveTask, eventLoop, type Work } from '@orrery/runtime';
import { Fifo } from './fifo.ts';
import type { TimeSlicer } from './time-slicer.ts';

/** More work waited than the gate keeps. The work was not begun. */
export class OverloadedError extends Error {
  override readonly name = 'OverloadedError';
  constructor(readonly waitingMax: number) {
    super(`more than ${waitingMax} requests are waiting`);
  }
}

/** Runs up to `runningMax` pieces of work at once; up to `waitingMax` more wait, first come, first served. */
export class ConcurrencyGate {
  private runningCount = 0;
  private readonly waiting = new Fifo<() => void>();
  private readonly idle: (() => void)[] = [];

  constructor(
    private readonly runningMax: number,
    private readonly waitingMax: number,
    private readonly slicer?: TimeSlicer,
  ) {}

  /** Throws `OverloadedError` when too many wait already. `work` handles its own errors. */
  run(work: () => Work<void>): void {
    if (this.runningCount < this.runningMax) this.start(work);
    else if (this.waiting.size < this.waitingMax) this.waiting.push(() => this.start(work));
    else throw new OverloadedError(this.waitingMax);
  }

  /** Resolves when nothing runs and nothing waits. */
  async drained(): Promise<void> {
    if (this.runningCount > 0) await new Promise<void>((resolve) => this.idle.push(resolve));
  }

  private start(work: () => Work<void>): void {
    this.runningCount += 1;
    if (this.slicer) this.slicer.run(() => this.drive(work));
    else this.drive(work);
  }

  private drive(work: () => Work<void>): void {
    driveTask(awaited(work()), this.finished, this.failed);
  }

  private readonly finished = (): void => {
    const next = this.waiting.shift();
    // Not at once: a long queue of work that never waits would overflow the stack. The place stays taken meanwhile.
    if (next) {
      eventLoop.queueMicrotask(() => {
        this.runningCount -= 1;
        next();
      });
    } else if (--this.runningCount === 0) {
      for (const resolve of this.idle.splice(0)) resolve();
    }
  };

  /** A bug: it is reported as an unhandled rejection. */
  private readonly failed = (error: unknown): void => {
    this.finished();
    void Promise.reject(error);
  };
}
