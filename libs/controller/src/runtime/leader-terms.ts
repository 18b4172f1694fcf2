import { errorMessage } from '@orrery/runtime';
import type { ControllerRuntime } from './controller-runtime.ts';

/** The controllers of one term as leader. */
export interface Term {
  /** New for each term, so that no cache outlives one. */
  readonly runtime: ControllerRuntime;
  register(): void;
  /** All caches are synced and all workers run. */
  started(): void;
  /** Not called for a start that the end of the term interrupted. The controllers that failed are started again, and `started` may still follow. */
  failed?(error: unknown): void;
  /** Stops what runs beside the runtime. */
  stop?(): Promise<void>;
}

/** Runs controllers for one term as leader after the other. */
export class LeaderTerms {
  private runtime: ControllerRuntime | undefined;
  private failure: string | undefined;
  /** Why the reconcilers of the last term could not be made. No retry within the process is likely to help. */
  fatalProblem: string | undefined;

  get isRunning(): boolean {
    return this.runtime !== undefined;
  }

  /** Why the controllers do not work; `undefined` when they do. */
  get problem(): string | undefined {
    return this.fatalProblem ?? this.failure ?? this.runtime?.informers.problem;
  }

  get stuckRun(): string | undefined {
    return this.runtime?.stuckRun;
  }

  /** Resolves when `signal` has aborted and the controllers have stopped. */
  async run(term: Term, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    this.runtime = term.runtime;
    this.fatalProblem = undefined;
    const over = new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
    const starting = this.start(term, signal);
    await over;
    this.runtime = undefined;
    await Promise.all([term.runtime.stop(), term.stop?.()]);
    await starting;
    this.failure = undefined;
  }

  private async start(term: Term, signal: AbortSignal): Promise<void> {
    try {
      term.register();
    } catch (error) {
      this.fatalProblem = errorMessage(error);
      return term.failed?.(error);
    }
    try {
      await term.runtime.start();
    } catch (error) {
      if (signal.aborted) return;
      this.failure = errorMessage(error);
      term.failed?.(error);
      await term.runtime.retryStart();
      this.failure = undefined;
    }
    if (!signal.aborted) term.started();
  }
}
