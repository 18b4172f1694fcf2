import { serviceUnavailable, timeout as timedOut } from '@orrery/api/objects';
import { formatDuration, type Milliseconds, type Timer, unlessAborted } from '@orrery/runtime';
import type { ControlledCluster } from './controlled-cluster.ts';

const problemsMax = 5;

/** One save, restore or advance while it runs. It fails when it has made no progress for `timeout`, and says what it waited for. */
export class RunningOperation {
  private readonly ending = new AbortController();
  /** Aborts with an `ApiError`. */
  readonly signal: AbortSignal = this.ending.signal;
  private awaited: string | (() => string) = 'its start';
  private progressedAt: Milliseconds = 0;
  private timer: Timer | undefined;
  private isInterruptible = true;

  constructor(
    /** Such as `the restore`. */
    private readonly name: string,
    private readonly cluster: Pick<ControlledCluster, 'host' | 'problems'>,
    private readonly timeout: Milliseconds,
  ) {}

  get progress(): string {
    return `${this.name} is waiting for ${this.awaitedText}`;
  }

  async run<T>(work: (operation: RunningOperation) => Promise<T>, client: AbortSignal | undefined): Promise<T> {
    const interrupt = (): void => {
      if (this.isInterruptible) this.ending.abort(serviceUnavailable(`${this.name} was interrupted`));
    };
    if (client?.aborted) interrupt();
    this.signal.throwIfAborted();
    client?.addEventListener('abort', interrupt);
    this.progressed();
    if (Number.isFinite(this.timeout)) this.watch();
    try {
      return await work(this);
    } finally {
      this.timer?.cancel();
      client?.removeEventListener('abort', interrupt);
    }
  }

  /** Rejects when the operation ends early. `work` is then left running, so it must be harmless to finish late. */
  wait<T>(awaited: string | (() => string), work: Promise<T>): Promise<T> {
    this.describe(awaited);
    return unlessAborted(work, this.signal);
  }

  describe(awaited: string | (() => string)): void {
    this.awaited = awaited;
    this.progressed();
  }

  progressed(): void {
    this.progressedAt = this.cluster.host.clock.monotonic();
  }

  /** From now on it continues when its client disconnects. */
  commit(): void {
    this.signal.throwIfAborted();
    this.isInterruptible = false;
  }

  /** Ends it, also after its commit. */
  stop(): void {
    this.ending.abort(serviceUnavailable(`the cluster was stopped during ${this.name}`));
  }

  private get awaitedText(): string {
    return typeof this.awaited === 'string' ? this.awaited : this.awaited();
  }

  private watch(): void {
    const { clock, timers } = this.cluster.host;
    const left = this.progressedAt + this.timeout - clock.monotonic();
    if (left >= 1) this.timer = timers.after(left, () => this.watch());
    else void this.expire();
  }

  private async expire(): Promise<void> {
    const headline = `${this.name} timed out after ${formatDuration(this.timeout)} waiting for ${this.awaitedText}`;
    const problems = await this.cluster.problems().catch((error: unknown) => [String(error)]);
    this.ending.abort(timedOut([headline, ...problems.slice(0, problemsMax)].join('; ')));
  }
}
