import type { Milliseconds, Timer, Timers } from '@orrery/runtime';

/** States stay readable at least this long: the interval in which upstream's API server compacts. */
export const COMPACTION_INTERVAL_MS = 5 * 60 * 1000;

/** A store is not compacted early below this size, whatever its quota. */
const CROWDED_BYTES_MIN = 256 * 1024 * 1024;

/** Half of the quota. */
export function crowdedBytesOf(quotaBytes: number): number {
  return Math.max(CROWDED_BYTES_MIN, quotaBytes / 2);
}

export interface PeriodicCompactionParts {
  readonly timers: Timers;
  readonly intervalMs: Milliseconds;
  /** Above this size, history is kept only for as long as the store takes to grow by an eighth of it. */
  readonly crowdedBytes: number;
  readonly bytesUsed: () => number;
  readonly leads: () => boolean;
  /** The newest revision that nobody but readers of history still needs. */
  readonly revision: () => number;
  readonly compact: (revision: number) => Promise<unknown>;
}

/** Has the leader compact, in each interval, what was the newest state an interval ago: the store does not grow without end. In a crowded store, growth ends an interval too. */
export class PeriodicCompaction {
  #timer: Timer | undefined;
  #next = 0;
  /** The store's least size in this interval. */
  #grownFrom = 0;

  constructor(private readonly parts: PeriodicCompactionParts) {}

  start(): void {
    this.#timer = this.parts.timers.every(this.parts.intervalMs, () => this.#run());
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Something was applied. */
  noticeGrowth(): void {
    const { bytesUsed, crowdedBytes } = this.parts;
    const bytes = bytesUsed();
    this.#grownFrom = Math.min(this.#grownFrom, bytes);
    if (bytes > crowdedBytes && bytes - this.#grownFrom > crowdedBytes / 8) this.#run();
  }

  #run(): void {
    this.#grownFrom = this.parts.bytesUsed();
    const { leads, revision, compact } = this.parts;
    const due = this.#next;
    this.#next = leads() ? revision() : 0;
    if (due > 0 && leads()) void compact(due);
  }
}
