import { freemem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { collectGarbage } from './idle-memory.ts';
import type { MemoryGauge } from './memory-gauge.ts';

/** `heap_size_limit` includes the young generation, in which nothing stays. This is its default size. */
const youngBytes = 96 * 2 ** 20;

export const systemMemory: MemoryGauge = {
  heap() {
    const { used_heap_size: usedBytes, heap_size_limit: withYoung } = getHeapStatistics();
    return { usedBytes, limitBytes: Math.max(withYoung - youngBytes, withYoung / 2) };
  },
  collect: collectGarbage,
  availableBytes() {
    // Elsewhere, and in `process.availableMemory`, the page cache counts as used.
    if (process.platform !== 'linux') return Number.POSITIVE_INFINITY;
    return Math.min(freemem(), (process.constrainedMemory() || Number.POSITIVE_INFINITY) - process.memoryUsage.rss());
  },
};
