import type { ObjectKey } from '@orrery/api/objects';
import { backoffDelay, errorMessage, type Logger, sleepOrStop, type Timers } from '@orrery/runtime';
import type { ReconcilerInstance } from '../reconciler/reconciler.ts';

const retryBackoff = { initialMs: 500, maxMs: 15_000 };

/** Calls a reconciler's `start`. Each attempt has its own signal, which aborts when it fails or the controller stops. */
export class ReconcilerStart {
  /** Why the last attempt failed. */
  problem: string | undefined;
  private current: AbortController | undefined;

  constructor(
    private readonly reconciler: ReconcilerInstance,
    private readonly enqueue: (key: ObjectKey) => void,
    private readonly stopping: AbortSignal,
    private readonly logger: Logger,
  ) {
    stopping.addEventListener('abort', () => this.current?.abort());
  }

  async attempt(): Promise<void> {
    const current = new AbortController();
    this.current = current;
    try {
      await this.reconciler.start?.(this.enqueue, current.signal);
      this.problem = undefined;
    } catch (error) {
      current.abort();
      const problem = errorMessage(error);
      if (!this.stopping.aborted && problem !== this.problem) this.logger.error('controller did not start', { error });
      this.problem = problem;
      throw error;
    }
  }

  /** Resolves when an attempt has succeeded, or the controller has stopped. */
  async repeat(timers: Timers): Promise<void> {
    for (let retries = 0; this.problem !== undefined; retries++) {
      await sleepOrStop(timers, backoffDelay(retryBackoff, retries), this.stopping);
      if (this.stopping.aborted) return;
      // `attempt` has logged it.
      await this.attempt().catch(() => undefined);
    }
  }
}
