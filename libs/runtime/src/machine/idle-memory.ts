import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Logger } from '../log/logger.ts';
import type { Timer, Timers } from '../time/timers.ts';

const INTERVAL_MS = 5 * 60_000;
/** Share of the interval in which the event loop was busy. */
const UTILIZATION_MAX = 0.25;
/** Less is not worth a pause. */
const GROWTH_MIN_BYTES = 64 * 1024 ** 2;
/** The pause grows with the heap. */
const HEAP_MAX_BYTES = 512 * 1024 ** 2;

type Collect = (options: { type: 'major'; execution: 'sync'; flavor: 'last-resort' }) => void;

/** V8 keeps the pages of a heap that has shrunk. This returns them to the system while the process has little to do, until the timer is cancelled. */
export function releaseMemoryWhenIdle(timers: Pick<Timers, 'every'>, logger: Logger): Timer {
  const initialRss = process.memoryUsage.rss();
  let before = performance.eventLoopUtilization();
  let collect: Collect | undefined;
  return timers.every(INTERVAL_MS, () => {
    const { utilization } = performance.eventLoopUtilization(before);
    const { rss, heapUsed } = process.memoryUsage();
    if (utilization <= UTILIZATION_MAX && rss - initialRss >= GROWTH_MIN_BYTES && heapUsed <= HEAP_MAX_BYTES) {
      const start = performance.now();
      collect ??= exposedCollector();
      collect({ type: 'major', execution: 'sync', flavor: 'last-resort' });
      logger.debug('released idle memory', { rssBefore: rss, pauseMs: Math.round(performance.now() - start) });
    }
    before = performance.eventLoopUtilization();
  });
}

/** The flag takes effect in new contexts only. */
function exposedCollector(): Collect {
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc') as Collect;
}
