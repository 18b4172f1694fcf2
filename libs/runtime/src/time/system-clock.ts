import type { Clock, Milliseconds } from './clock.ts';
import { eventLoop } from './event-loop.ts';

/** The machine's own time. */
export class SystemClock implements Clock {
  now(): Milliseconds {
    return eventLoop.Date.now();
  }

  monotonic(): Milliseconds {
    return eventLoop.performance.now();
  }
}
