import {
  DeadlineExceededError,
  formatDuration,
  type Milliseconds,
  sleepOrStop,
  unlessAborted,
  withDeadline,
} from '@orrery/runtime';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { ChaosError, messageOf } from '../description/chaos-error.ts';
import type { Answer, Question } from './question.ts';

export interface Attempt {
  readonly askedAt: Milliseconds;
  /** Left out: it is pending. */
  answer?: Answer & { readonly at: Milliseconds };
}

export interface ProbeLoopOptions {
  /** From the end of one attempt to the next, or from its start where they overlap. */
  readonly interval: Milliseconds;
  /** Left out: an attempt takes as long as it needs. */
  readonly timeout?: Milliseconds | undefined;
  /** So that an attempt that hangs does not hide the recovery. */
  readonly overlaps?: boolean;
  began?(attempt: Attempt): void;
  /** Not called after `stop`. */
  ended?(attempt: Required<Attempt>): void;
}

/** Repeats one question. The verdict is the listener's: `ProbeTrack` has that of an experiment, and `probe-samples.ts` that of the matrix. */
export class ProbeLoop {
  private readonly stopping = new AbortController();
  private readonly pending = new Set<Promise<void>>();
  private loop: Promise<void> | undefined;

  constructor(
    private readonly host: Pick<ChaosCluster['host'], 'clock' | 'timers'>,
    private readonly question: Question,
    private readonly options: ProbeLoopOptions,
  ) {}

  start(): void {
    this.loop ??= this.keepAsking();
  }

  /** Waits for the pending attempts, so that none writes after the cleanup. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.all([this.loop, ...this.pending]);
  }

  private async keepAsking(): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      const attempt: Promise<void> = this.attempt().then(() => void this.pending.delete(attempt));
      this.pending.add(attempt);
      if (!this.options.overlaps) await attempt;
      await sleepOrStop(this.host.timers, this.options.interval, signal);
    }
  }

  private async attempt(): Promise<void> {
    const attempt = { askedAt: this.host.clock.now() };
    this.options.began?.(attempt);
    const answer = { ...(await this.ask()), at: this.host.clock.now() };
    const ended = Object.assign(attempt, { answer });
    if (!this.stopping.signal.aborted) this.options.ended?.(ended);
  }

  private async ask(): Promise<Answer> {
    const { question, stopping } = this;
    const { timeout = 0 } = this.options;
    const askUntil = (late: AbortSignal) => unlessAborted(question.ask(AbortSignal.any([late, stopping.signal])), late);
    try {
      return await (timeout > 0 ? withDeadline(this.host.timers, timeout, askUntil) : question.ask(stopping.signal));
    } catch (error) {
      const isLate = error instanceof DeadlineExceededError;
      const message = isLate ? `no response within ${formatDuration(timeout)}` : messageOf(error);
      return {
        state: question.needsAnswer ? 'failing' : 'unknown',
        message,
        ...(error instanceof ChaosError && { isMistake: true }),
      };
    }
  }
}
