import {
  DeadlineExceededError,
  formatDuration,
  type Milliseconds,
  sleepOrStop,
  unlessAborted,
  withDeadline,
} from '@orrery/runtime';
import type { ChaosCluster } from '../../cluster/chaos-cluster.ts';
import { messageOf } from '../../description/chaos-error.ts';
import type { ProbeAnswer } from '../../description/result.ts';
import { failing } from '../../probes/question.ts';
import type { ProbeSamples, Sample } from './probe-samples.ts';

const interval: Milliseconds = 500;
const messageLengthMax = 200;

export interface SampledQuestion {
  readonly claim: string;
  readonly latencyMax: Milliseconds;
  /** With it, attempts overlap, so that one that hangs does not hide the recovery. Without it, each takes as long as it needs. */
  readonly timeout?: Milliseconds;
  /** A rejection is a failure. */
  ask(signal: AbortSignal): Promise<ProbeAnswer>;
}

/** Puts one question twice a second, and keeps the attempts. */
export class Sampler implements ProbeSamples {
  readonly claim: string;
  readonly latencyMax: Milliseconds;
  samples: Sample[] = [];
  private readonly stopping = new AbortController();
  private readonly attempts = new Set<Promise<void>>();
  private loop: Promise<void> | undefined;

  constructor(
    private readonly host: ChaosCluster['host'],
    private readonly question: SampledQuestion,
  ) {
    this.claim = question.claim;
    this.latencyMax = question.latencyMax;
  }

  start(): void {
    this.loop ??= this.keepAsking();
  }

  /** Keeps only the pending attempts. */
  forget(): void {
    this.samples = this.samples.filter(({ answer }) => !answer);
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.all([this.loop, ...this.attempts]);
  }

  private async keepAsking(): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      const attempt: Promise<void> = this.attempt().then(() => void this.attempts.delete(attempt));
      this.attempts.add(attempt);
      if (this.question.timeout === undefined) await attempt;
      await sleepOrStop(this.host.timers, interval, signal);
    }
  }

  private async attempt(): Promise<void> {
    const { clock, timers } = this.host;
    const { question, stopping } = this;
    const { timeout = 0 } = question;
    const sample: Sample = { askedAt: clock.now() };
    this.samples.push(sample);
    const ask = (signal: AbortSignal) => unlessAborted(question.ask(signal), signal);
    const asking = timeout > 0 ? withDeadline(timers, timeout, ask, stopping.signal) : ask(stopping.signal);
    const { state, message } = await asking.catch((error: unknown) =>
      failing(
        error instanceof DeadlineExceededError ? `no response within ${formatDuration(timeout)}` : messageOf(error),
      ),
    );
    sample.answer = { state, message: message.slice(0, messageLengthMax), at: clock.now() };
  }
}
