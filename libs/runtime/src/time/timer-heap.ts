import type { Milliseconds } from './clock.ts';

export interface HeapEntry {
  readonly at: Milliseconds;
  /** Breaks ties: what was scheduled first fires first. */
  readonly order: number;
  /** `undefined` once it is cancelled, so that what the callback holds is released at once. */
  fire: (() => void) | undefined;
}

const sweepSizeMin = 1024;

/** Pending virtual timers, the next one on top. Cancelled entries leave when they surface, or when the heap has doubled. */
export class TimerHeap<Entry extends HeapEntry = HeapEntry> {
  private entries: Entry[] = [];
  private sweepAt = sweepSizeMin;

  push(entry: Entry): void {
    if (this.entries.length >= this.sweepAt) this.sweep();
    this.entries.push(entry);
    this.siftUp(this.entries.length - 1);
  }

  /** The next entry that is not cancelled, without removing it. */
  peek(): Entry | undefined {
    while (this.entries[0] && !this.entries[0].fire) this.removeTop();
    return this.entries[0];
  }

  /** When the next timer is due; infinite if there is none. */
  get nextAt(): Milliseconds {
    return this.peek()?.at ?? Number.POSITIVE_INFINITY;
  }

  pop(): Entry | undefined {
    const top = this.peek();
    if (top) this.removeTop();
    return top;
  }

  /** The pending timers, in no order. */
  list(): Entry[] {
    return this.entries.filter(({ fire }) => fire !== undefined);
  }

  /** How many timers are pending. */
  get size(): number {
    return this.entries.reduce((count, entry) => (entry.fire ? count + 1 : count), 0);
  }

  /** While time stands still, the timeouts of finished requests never surface. */
  private sweep(): void {
    this.entries = this.list();
    for (let index = (this.entries.length >> 1) - 1; index >= 0; index--) this.siftDown(index);
    this.sweepAt = Math.max(sweepSizeMin, 2 * this.entries.length);
  }

  private removeTop(): void {
    const last = this.entries.pop();
    if (last === undefined || this.entries.length === 0) return;
    this.entries[0] = last;
    this.siftDown(0);
  }

  private siftUp(start: number): void {
    let index = start;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (!this.isBefore(index, parent)) return;
      this.swap(index, parent);
      index = parent;
    }
  }

  private siftDown(start: number): void {
    let index = start;
    for (;;) {
      const left = 2 * index + 1;
      const right = left + 1;
      let first = index;
      if (this.isBefore(left, first)) first = left;
      if (this.isBefore(right, first)) first = right;
      if (first === index) return;
      this.swap(index, first);
      index = first;
    }
  }

  private isBefore(a: number, b: number): boolean {
    const left = this.entries[a];
    const right = this.entries[b];
    if (left === undefined || right === undefined) return false;
    return left.at < right.at || (left.at === right.at && left.order < right.order);
  }

  private swap(a: number, b: number): void {
    const left = this.entries[a];
    const right = this.entries[b];
    if (left === undefined || right === undefined) return;
    this.entries[a] = right;
    this.entries[b] = left;
  }
}
