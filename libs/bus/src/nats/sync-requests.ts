import { Backoff, type Host, type Milliseconds } from '@orrery/runtime';
import { BusClosedError, NotPermittedError } from '../bus-errors.ts';
import type { Requester } from '../messaging/requester.ts';
import { jetStreamName, syncSubject } from '../streams/stream-subjects.ts';
import type { Streams } from '../streams/streams.ts';

/** A request is repeated after so long, in case that a restart of NATS has lost it. */
const requestTimeout: Milliseconds = 5_000;
const retryTimeout: Milliseconds = 60_000;
const retryBackoff = { initialMs: 2, maxMs: 1_000 };

type SyncHost = Pick<Host, 'timers' | 'clock' | 'random'>;

/** `Streams.sync` by requests to the launcher. See docs/adr/0090. */
export function syncThrough(requester: Pick<Requester, 'request'>, host: SyncHost): Streams['sync'] {
  const bySubject = new Map<string, SyncRequests>();
  return (key, sequence) => {
    const subject = syncSubject(jetStreamName(key));
    const requests = bySubject.getOrInsertComputed(subject, () => new SyncRequests(subject, requester, host));
    return requests.through(sequence);
  };
}

/** For one stream. All waiting callers share one request. */
class SyncRequests {
  private wanted = 0;
  private synced = 0;
  private pending: Promise<void> | undefined;

  constructor(
    private readonly subject: string,
    private readonly requester: Pick<Requester, 'request'>,
    private readonly host: SyncHost,
  ) {}

  async through(sequence: number): Promise<void> {
    const { timers, clock, random } = this.host;
    const [deadline, backoff] = [clock.monotonic() + retryTimeout, new Backoff(retryBackoff, random)];
    let cause: unknown;
    this.wanted = Math.max(this.wanted, sequence);
    for (let attempt = 0; this.synced < sequence; attempt++) {
      if (clock.monotonic() >= deadline) throw new Error(`event #${sequence} was not synced to disk`, { cause });
      // The first request may be older than the event.
      if (attempt > 1) await timers.sleep(backoff.next());
      this.pending ??= this.request().finally(() => {
        this.pending = undefined;
      });
      await this.pending.catch((error: unknown) => {
        if (error instanceof BusClosedError || error instanceof NotPermittedError) throw error;
        cause = error;
      });
    }
  }

  private async request(): Promise<void> {
    const options = { timeoutMs: requestTimeout };
    const response = await this.requester.request(this.subject, Buffer.from(String(this.wanted)), options);
    this.synced = Math.max(this.synced, Number(Buffer.from(response).toString()) || 0);
  }
}
