import { formatTime, lastTimeOfDay, type Milliseconds, parseDurationWithDays, parseTime } from '@orrery/runtime';
import { type History, HistoryError, type Moment, type Span } from './history.ts';
import { periodAt, periodsOf } from './periods.ts';
import type { Range } from './spans.ts';

/** A revision (`412`), a duration ago (`10m`), a time of day in UTC (`14:05`), an RFC 3339 time, `start` or `now`. */
export type When = number | string;

/**
 * The revision that `when` means. Durations count back from `nowMs`: the cluster's clock, or by default the recording's end. A time that occurred again
 * after a restore means its last occurrence. Throws `HistoryError`.
 */
export async function resolveMoment(history: History, when: When, nowMs?: Milliseconds): Promise<number> {
  const span = await history.span();
  const text = String(when).trim();
  if (text === 'now') return span.last.revision;
  if (text === 'start') return span.first.revision;
  if (/^#?\d+$/.test(text)) return checkedRevision(span, Number(text.replace('#', '')));
  const periods = periodsOf(span, await history.operations(), nowMs);
  const newest = periods.at(-1) as Range;
  const timeMs = timeOf(text, nowMs ?? newest.last.timeMs);
  if (timeMs === undefined) {
    const forms =
      'a revision (412), a duration ago (10m), a time of day in UTC (14:05), an RFC 3339 time (2026-01-01T12:00:00Z), start or now';
    throw new HistoryError('invalid', `${JSON.stringify(text)} is not a point in time: use ${forms}`);
  }
  const isLater = timeMs > newest.last.timeMs;
  const period = periodAt(periods, timeMs) ?? (isLater && nowMs === undefined ? newest : undefined);
  if (!period) throw notRecorded(`${formatTime(timeMs)} is ${isLater ? 'after' : 'before'} the recording`, span);
  const revision = await revisionIn(history, period, timeMs);
  const gap = span.gaps.find(({ after }) => after.revision === revision && timeMs > after.timeMs);
  if (gap) throw inGap(formatTime(timeMs), gap);
  return checkedRevision(span, revision);
}

/** As `resolveMoment`, for the start of a range: a duration that reaches back before the recording means its start, and `onShortened` is called. */
export async function resolveSince(
  history: History,
  when: When,
  nowMs?: Milliseconds,
  onShortened?: (start: string) => void,
): Promise<number> {
  try {
    return await resolveMoment(history, when, nowMs);
  } catch (error) {
    if (!(error instanceof HistoryError) || error.reason !== 'not-recorded') throw error;
    const { first, last } = await history.span();
    const ago = agoOf(String(when).trim());
    if (!ago || (nowMs ?? last.timeMs) - ago >= first.timeMs) throw error;
    onShortened?.(momentText(first));
    return first.revision;
  }
}

async function revisionIn(history: History, { first, last }: Range, timeMs: Milliseconds): Promise<number> {
  try {
    return Math.max(first.revision, await history.revisionAt(timeMs, last.revision));
  } catch (error) {
    // A restore has set the clock to a time before all writes.
    if (error instanceof HistoryError && error.reason === 'not-recorded') return first.revision;
    throw error;
  }
}

/** Throws `HistoryError` unless the state at that revision is recorded. */
export function checkedRevision(span: Span, revision: number): number {
  if (revision < span.first.revision) throw notRecorded(`revision ${revision} is before the recording`, span);
  if (revision > span.last.revision) throw notRecorded(`revision ${revision} is after the recording`, span);
  const gap = span.gaps.find(({ after, before }) => revision > after.revision && revision < before.revision);
  if (gap) throw inGap(`revision ${revision}`, gap);
  return revision;
}

function timeOf(text: string, nowMs: Milliseconds): Milliseconds | undefined {
  const ago = agoOf(text);
  return ago === undefined ? (parseTime(text) ?? lastTimeOfDay(text, nowMs)) : nowMs - ago;
}

/** How long ago `10m` is; `undefined` for any other form. */
export function agoOf(text: string): Milliseconds | undefined {
  return parseDurationWithDays(text.replace(/^-| ago$/g, ''));
}

function notRecorded(problem: string, { first, last }: Span): HistoryError {
  return new HistoryError('not-recorded', `${problem}, which covers ${momentText(first)} to ${momentText(last)}`);
}

function inGap(what: string, { after, before }: Span['gaps'][number]): HistoryError {
  const range = `${momentText(after)} and ${momentText(before)}`;
  return new HistoryError('not-recorded', `${what} is in a gap: nothing was recorded between ${range}`);
}

export function momentText({ revision, timeMs }: Moment): string {
  return `revision ${revision} (${formatTime(timeMs)})`;
}
