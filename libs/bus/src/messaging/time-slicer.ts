import type { Clock, Milliseconds, Timers } from '@orrery/runtime';
import { Fifo } from './fifo.ts';

/** Work that has waited this long begins regardless: other sockets cannot starve it, and a lasting backlog goes on in large batches, which cost less. */
const WAIT_MAX_MS = 80;

/** Begins work in order, for one time slice in each turn of the event loop. One packet can hold hundreds of requests, and other sockets wait meanwhile. */
export class TimeSlicer {
  private readonly waiting = new Fifo<{ readonly work: () => void; readonly since: Milliseconds }>();
  /** Of this turn's slice; `undefined` until work has begun in it. */
  private spentMs: Milliseconds | undefined;

  constructor(
    private readonly sliceMs: Milliseconds,
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly timers: Pick<Timers, 'soon'>,
  ) {}

  run(work: () => void): void {
    if (this.hasTime && this.waiting.size === 0) this.begin(work);
    else this.waiting.push({ work, since: this.clock.monotonic() });
  }

  private get hasTime(): boolean {
    return (this.spentMs ?? 0) < this.sliceMs;
  }

  private begin(work: () => void): void {
    if (this.spentMs === undefined) this.timers.soon(this.nextTurn);
    this.spentMs ??= 0;
    const begun = this.clock.monotonic();
    work();
    this.spentMs += this.clock.monotonic() - begun;
  }

  private readonly nextTurn = (): void => {
    this.spentMs = undefined;
    const overdue = this.clock.monotonic() - WAIT_MAX_MS;
    for (let next = this.waiting.first; next && (this.hasTime || next.since <= overdue); next = this.waiting.first) {
      this.waiting.shift();
      this.begin(next.work);
    }
  };
}
