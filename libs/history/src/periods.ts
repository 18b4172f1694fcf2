import type { Milliseconds } from '@orrery/runtime';
import type { Span } from './history.ts';
import type { Operation } from './operation.ts';
import type { Range } from './spans.ts';

/** The parts of a span between its restores, oldest first. Within one the clock only goes forward. The last one ends at `nowMs` or later. */
export function periodsOf(span: Span, operations: readonly Operation[], nowMs: Milliseconds = 0): Range[] {
  const periods: Range[] = [];
  let { first } = span;
  for (const { kind, start, end = start } of operations) {
    if (kind !== 'restore' || end.revision < first.revision || end.revision > span.last.revision) continue;
    if (start.revision >= first.revision) periods.push({ first, last: start });
    first = end;
  }
  // The writes of a restore have the time before it.
  const written = span.last.revision > first.revision ? span.last : first;
  const newest = operations.at(-1);
  const timeMs = Math.max(nowMs, written.timeMs, (newest?.end ?? newest?.start)?.timeMs ?? 0);
  return [...periods, { first, last: { revision: span.last.revision, timeMs } }];
}

/** The newest period that contains the time, or else the newest after which a restore skipped it. */
export function periodAt(periods: readonly Range[], timeMs: Milliseconds): Range | undefined {
  return (
    periods.findLast(({ first, last }) => first.timeMs <= timeMs && timeMs <= last.timeMs) ??
    periods.findLast(({ last }, at) => last.timeMs < timeMs && timeMs < (periods[at + 1]?.first.timeMs ?? timeMs))
  );
}
