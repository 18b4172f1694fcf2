import type { Pause } from '@orrery/api';
import type { Host, Milliseconds } from '@orrery/runtime';

/** How long a request may compute before others get their turn. */
const turnMs = 20;

/** Shares the event loop between a request that computes for long and all others. */
export class RequestTurn {
  private begunAt: Milliseconds;

  constructor(private readonly host: Pick<Host, 'clock' | 'timers'>) {
    this.begunAt = host.clock.now();
  }

  /** Call it when the request has waited for something else. */
  begin(): void {
    this.begunAt = this.host.clock.now();
  }

  /** Await it between the steps of a write. Small objects never wait, and neither does anything in virtual time, where computing takes none. */
  readonly yieldIfBusy: Pause = () => {
    const { clock, timers } = this.host;
    if (clock.now() - this.begunAt < turnMs) return undefined;
    // The first may come before the event loop has looked at its sockets again.
    return new Promise<void>((resolve) => timers.soon(() => timers.soon(resolve))).then(() => this.begin());
  };
}
