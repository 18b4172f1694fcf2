import type { KvStore } from '@orrery/kv';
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
  readonly store: Pick<KvStore, 'bytesUsed' | 'revision' | 'revisionOlderThan'>;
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
  #isLeading = false;
  /** What earlier leaders have left to compact, until the registry log has it; 0: nothing. */
  #overdue = 0;

  constructor(private readonly parts: PeriodicCompactionParts) {}

  start(): void {
    this.#beginInterval();
    this.wake();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Something was applied, or the leadership changed. */
  wake(): void {
    if (this.#timer === undefined) return;
    const { leads, revision } = this.parts;
    const wasLeading = this.#isLeading;
    this.#isLeading = leads();
    if (this.#isLeading && !wasLeading) this.#takeOver();
    if (this.#overdue > 0 && this.#overdue <= revision()) this.#compact(this.#overdue);
    this.#noticeGrowth();
  }

  /** A leader may not last for an interval, so it begins with what is due by the times in the store. */
  #takeOver(): void {
    const { store, intervalMs } = this.parts;
    // An empty store is at revision 1.
    if (store.revision <= 1) return;
    this.#overdue = store.revisionOlderThan(intervalMs);
    this.#next = store.revision;
    this.#grownFrom = store.bytesUsed;
    this.#beginInterval();
  }

  #beginInterval(): void {
    this.#timer?.cancel();
    this.#timer = this.parts.timers.every(this.parts.intervalMs, () => this.#run());
  }

  #noticeGrowth(): void {
    const { store, crowdedBytes } = this.parts;
    const bytes = store.bytesUsed;
    this.#grownFrom = Math.min(this.#grownFrom, bytes);
    if (bytes > crowdedBytes && bytes - this.#grownFrom > crowdedBytes / 8) this.#run();
  }

  #run(): void {
    this.#grownFrom = this.parts.store.bytesUsed;
    const { leads, revision } = this.parts;
    const due = Math.min(this.#next, revision());
    this.#next = leads() ? revision() : 0;
    if (due > 0) this.#compact(due);
  }

  #compact(revision: number): void {
    this.#overdue = 0;
    if (this.parts.leads()) void this.parts.compact(revision);
  }
}
