import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Logger } from '../log/logger.ts';
import type { Timer, Timers } from '../time/timers.ts';

const INTERVAL_MS = 5 * 60_000;
/** Share of the interval in which the event loop was busy. */
const UTILIZATION_MAX = 0.25;
/** Less is not worth a pause. */
const GROWTH_MIN_BYTES = 32 * 1024 ** 2;
/** After each growth. What a churn has deleted stays in histories for up to twenty minutes. */
const COLLECTIONS_MAX = 4;
/** The pause grows with the heap. */
const HEAP_MAX_BYTES = 512 * 1024 ** 2;

type Collect = (options: { type: 'major'; execution: 'sync'; flavor: 'last-resort' }) => void;

/** V8 keeps the pages of a heap that has shrunk. This returns them to the system while the process has little to do, until the timer is cancelled. */
export function releaseMemoryWhenIdle(
  timers: Pick<Timers, 'every'>,
  logger: Logger,
  heapBytesMax = HEAP_MAX_BYTES,
): Timer {
  /** Since the last collection. */
  let lowestRss = process.memoryUsage.rss();
  let collectionsLeft = 0;
  let before = performance.eventLoopUtilization();
  return timers.every(INTERVAL_MS, () => {
    const { utilization } = performance.eventLoopUtilization(before);
    const { rss, heapUsed } = process.memoryUsage();
    if (rss - lowestRss >= GROWTH_MIN_BYTES) collectionsLeft = COLLECTIONS_MAX;
    lowestRss = Math.min(lowestRss, rss);
    if (collectionsLeft > 0 && utilization <= UTILIZATION_MAX && heapUsed <= heapBytesMax) {
      const start = performance.now();
      collectGarbage();
      collectionsLeft -= 1;
      lowestRss = process.memoryUsage.rss();
      logger.debug('released idle memory', { rssBefore: rss, pauseMs: Math.round(performance.now() - start) });
    }
    before = performance.eventLoopUtilization();
  });
}

let collect: Collect | undefined;

/** Blocks until the heap has no garbage, and its free pages are returned. */
export function collectGarbage(): void {
  collect ??= exposedCollector();
  collect({ type: 'major', execution: 'sync', flavor: 'last-resort' });
}

/** The flag takes effect in new contexts only. */
function exposedCollector(): Collect {
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc') as Collect;
}
