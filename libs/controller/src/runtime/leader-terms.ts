import { errorMessage } from '@orrery/runtime';
import type { ControllerRuntime } from './controller-runtime.ts';

/** The controllers of one term as leader. */
export interface Term {
  /** New for each term, so that no cache outlives one. */
  readonly runtime: ControllerRuntime;
  register(): void;
  /** All caches are synced and all workers run. */
  started(): void;
  /** Not called for a start that the end of the term interrupted. */
  failed?(error: unknown): void;
  /** Stops what runs beside the runtime. */
  stop?(): Promise<void>;
}

/** Runs controllers for one term as leader after the other. */
export class LeaderTerms {
  private runtime: ControllerRuntime | undefined;
  private failure: string | undefined;

  get isRunning(): boolean {
    return this.runtime !== undefined;
  }

  /** Why the controllers do not work; `undefined` when they do. */
  get problem(): string | undefined {
    return this.failure ?? this.runtime?.informers.problem;
  }

  /** Resolves when `signal` has aborted and the controllers have stopped. */
  async run(term: Term, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    this.runtime = term.runtime;
    this.failure = undefined;
    const over = new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
    const starting = this.start(term, signal);
    await over;
    this.runtime = undefined;
    await Promise.all([term.runtime.stop(), term.stop?.()]);
    await starting;
  }

  private async start(term: Term, signal: AbortSignal): Promise<void> {
    try {
      term.register();
      await term.runtime.start();
      if (!signal.aborted) term.started();
    } catch (error) {
      if (signal.aborted) return;
      this.failure = errorMessage(error);
      term.failed?.(error);
    }
  }
}
