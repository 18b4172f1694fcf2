import type { Milliseconds } from './clock.ts';
import { type HeapEntry, TimerHeap } from './timer-heap.ts';
import type { Routine, Timer } from './timers.ts';

/** A change has reached every routine by then: the slowest that feeds others is the kubelet's refresh of volumes. */
const spreadTime: Milliseconds = 61_000;
/** Nothing is skipped for so long after a change. A node that it has silenced is NotReady by then. */
const calmMin: Milliseconds = 120_000;
/** Routines run for so long before anything else does, which then finds heartbeats and tokens as if none had been skipped. */
const leadTime: Milliseconds = 61_000;
/** Longer than a node's grace period: the controller takes a skip for a suspension, and waits that long for the next heartbeat. */
const skipMin: Milliseconds = 120_000;

export interface RoutineEntry extends HeapEntry {
  at: Milliseconds;
  readonly setAt: Milliseconds;
  readonly routine: Routine;
}

/** The pending timers that have a `Routine`, and the decision how far an advance may skip them. All times are monotonic. */
export class RoutineTimers {
  readonly pending = new TimerHeap<RoutineEntry>();
  private changedAt: Milliseconds = 0;
  private preventers = 0;
  /** The routines are not searched again before this time. */
  private blockedUntil: Milliseconds = 0;

  constructor(private readonly monotonic: () => Milliseconds) {}

  noteChange(): void {
    this.changedAt = this.monotonic();
  }

  preventSkips(): Timer {
    let isOver = false;
    this.preventers += 1;
    return {
      cancel: () => {
        if (isOver) return;
        isOver = true;
        this.preventers -= 1;
        this.noteChange();
      },
    };
  }

  /** The time to which the clock may jump if nothing else happens before `horizon`; `undefined` if it has to go to the next timer. */
  skipTarget(horizon: Milliseconds): Milliseconds | undefined {
    const now = this.monotonic();
    if (this.preventers > 0 || now < this.changedAt + calmMin || now < this.blockedUntil) return undefined;
    const isFar = (time: Milliseconds) => time - leadTime - now >= skipMin;
    if (!isFar(horizon)) return undefined;
    let limit = horizon;
    // One whose last run was too early to see the last change may yet find something.
    for (const { at, setAt } of this.pending.list())
      if (setAt < this.changedAt + spreadTime) limit = Math.min(limit, at);
    if (isFar(limit)) return limit - leadTime;
    this.blockedUntil = limit;
    return undefined;
  }

  /** Moves each timer by whole periods to `target` or beyond, and tells its owner. The clock must be there already. */
  skipTo(target: Milliseconds): void {
    const skipped: [Routine, number][] = [];
    for (let entry = this.pending.peek(); entry && entry.at < target; entry = this.pending.peek()) {
      const runs = Math.ceil((target - entry.at) / entry.routine.period);
      this.pending.pop();
      entry.at = Math.max(target, entry.at + runs * entry.routine.period);
      this.pending.push(entry);
      skipped.push([entry.routine, runs]);
    }
    for (const [routine, runs] of skipped) routine.onSkipped?.(runs);
  }
}
