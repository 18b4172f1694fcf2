import type { Milliseconds } from './clock.ts';
import { type RoutineEntry, RoutineTimers } from './routine-timers.ts';
import { type HeapEntry, TimerHeap } from './timer-heap.ts';
import type { Routine } from './timers.ts';

/** A `background` timer is no change and ends no skip: if it falls due within one, it fires at its end. */
export type TimerKind = Routine | 'background' | undefined;

/** The pending timers of a virtual time that skips idle periods. Between skips they fire in the same order as from one heap. */
export class IdleSkips {
  readonly routines: RoutineTimers;
  private readonly changes = new TimerHeap();
  private readonly background = new TimerHeap();

  constructor(private readonly monotonic: () => Milliseconds) {
    this.routines = new RoutineTimers(monotonic);
  }

  get size(): number {
    return this.changes.size + this.background.size + this.routines.pending.size;
  }

  push(entry: HeapEntry, kind: TimerKind): void {
    if (kind === undefined) this.changes.push(entry);
    else if (kind === 'background') this.background.push(entry);
    else this.routines.pending.push(Object.assign(entry, { setAt: this.monotonic(), routine: kind }) as RoutineEntry);
  }

  peek(): HeapEntry | undefined {
    return earlier(this.changes.peek(), earlier(this.background.peek(), this.routines.pending.peek()));
  }

  /** Removes the next timer. The clock must be at its time. */
  pop(): void {
    const next = this.peek();
    if (next === this.changes.peek()) this.routines.noteChange();
    [this.changes, this.background, this.routines.pending].find((heap) => heap.peek() === next)?.pop();
  }

  /** The time to which an advance that lasts until `end` may jump now, if any. */
  skipTarget(end: Milliseconds): Milliseconds | undefined {
    return this.routines.skipTarget(Math.min(this.changes.nextAt, end));
  }
}

function earlier(one: HeapEntry | undefined, other: HeapEntry | undefined): HeapEntry | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  return (one.at - other.at || one.order - other.order) < 0 ? one : other;
}
