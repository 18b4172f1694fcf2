import { formatDuration, type Milliseconds } from '@orrery/runtime';
import { isIgnored } from '../state/comparison.ts';
import type { Change } from '../state/live-objects.ts';
import { isScheduled } from '../state/object-fields.ts';
import type { Rest } from './rest.ts';
import type { TrialContext } from './trial-order.ts';

/** Of one object, with no progress in between. */
const writesMin = 4;
/** In intervals between two such writes: a timer would have fired by then. */
const holdFactor = 2.5;
const holdMin: Milliseconds = 1500;

/** Tells writes that trigger each other from those of a timer: they stop while the operator gets no watch events, and then go on. */
export class WriteLoops {
  /** By key: when the operator has changed the object since the last progress. */
  private readonly times = new Map<string, Milliseconds[]>();
  private readonly examined = new Set<string>();
  private progress = 0;

  constructor(
    private readonly context: TrialContext,
    private readonly rest: Rest,
  ) {}

  /** After `rest` has seen it. */
  changed({ key, isByOperator }: Change): void {
    const { clock, scenario } = this.context;
    if (this.progress !== this.rest.progress) this.times.clear();
    else if (isByOperator && !isScheduled(key) && !isIgnored(scenario.ignore, key))
      this.times.set(key, [...this.timesOf(key), clock.monotonic()]);
    this.progress = this.rest.progress;
  }

  /** At the end of a step. Takes no time unless the operator is still writing. */
  async check(): Promise<void> {
    const { operator, record } = this.context;
    for (const key of [...this.times.keys()].filter((one) => !this.examined.has(one))) {
      if (this.rest.timing.followsClock && this.timesOf(key).length < writesMin) continue;
      if (!(await this.goesOn(key, Math.max(2, writesMin - this.timesOf(key).length)))) continue;
      this.examined.add(key);
      const [first = 0, second = 0, third = 0] = this.timesOf(key).slice(-3);
      const interval = Math.max(second - first, third - second);
      const write = operator.writes.observed.findLast((one) => one.key === key)?.target ?? '';
      if (!(await this.stopsWithoutEvents(write, interval)) || !(await this.goesOn(key, writesMin, true))) continue;
      record.remark({
        headline: `the operator writes ${key} in an endless loop`,
        detail: `It sends "${write}" about every ${formatDuration(Math.round(interval))}, and stops while it gets no watch events: each write triggers the next.\nWrite only what differs, and keep the fields that others have set.`,
      });
      for (const other of this.times.keys()) this.examined.add(other);
      return;
    }
  }

  private timesOf(key: string): Milliseconds[] {
    return this.times.get(key) ?? [];
  }

  /** Whether so many more writes follow, each within the wait for the operator's timers. */
  private async goesOn(key: string, count: number, isFromNow = false): Promise<boolean> {
    const { clock, scenario } = this.context;
    const wanted = this.timesOf(key).length + count;
    const from = isFromNow ? clock.monotonic() : 0;
    const { progress } = this;
    const isDue = () => clock.monotonic() < Math.max(from, this.timesOf(key).at(-1) ?? 0) + scenario.timing.requeueWait;
    await this.rest.pollWhile(() => this.timesOf(key).length < wanted && progress === this.progress && isDue());
    return this.timesOf(key).length >= wanted;
  }

  /** Counts attempts, since a timer's write from a stale cache fails. The first half of the hold empties the operator's queue. */
  private async stopsWithoutEvents(write: string, interval: Milliseconds): Promise<boolean> {
    const { operator, clock, record } = this.context;
    const pass = () => {
      const end = clock.monotonic() + Math.max(holdMin, holdFactor * interval);
      return this.rest.pollWhile(() => clock.monotonic() < end);
    };
    let attempts = 0;
    // From just before a write, when its caches are current.
    operator.writes.onAttempt = (target) => {
      if (target !== write || attempts++ > 0) return;
      record.note('test', 'holds back the watch events');
      operator.caches.hold();
    };
    await pass();
    const queued = attempts;
    await pass();
    operator.writes.onAttempt = undefined;
    record.note('test', 'sends the watch events again');
    operator.caches.release('send');
    return queued > 0 && queued <= 3 && attempts === queued;
  }
}
