import { formatTime, type Milliseconds, parseDuration, parseTime } from '@orrery/runtime';
import { type History, HistoryError, type Moment, type Span } from './history.ts';

/** A revision (`412`), a duration ago (`10m`), an RFC 3339 time, `start` or `now`. */
export type When = number | string;

/** The revision that `when` means. Durations count back from `nowMs`: the cluster's clock, or by default the recording's end. Throws `HistoryError`. */
export async function resolveMoment(history: History, when: When, nowMs?: Milliseconds): Promise<number> {
  const span = await history.span();
  const text = String(when).trim();
  if (text === 'now') return span.last.revision;
  if (text === 'start') return span.first.revision;
  if (/^#?\d+$/.test(text)) return checkedRevision(span, Number(text.replace('#', '')));
  const timeMs = timeOf(text, nowMs ?? span.last.timeMs);
  if (timeMs === undefined) {
    const forms = 'a revision (412), a duration ago (10m), an RFC 3339 time (2026-01-01T12:00:00Z), start or now';
    throw new HistoryError('invalid', `${JSON.stringify(text)} is not a point in time: use ${forms}`);
  }
  if (timeMs < span.first.timeMs) throw notRecorded(`${formatTime(timeMs)} is before the recording`, span);
  if (timeMs > Math.max(nowMs ?? Number.POSITIVE_INFINITY, span.last.timeMs))
    throw notRecorded(`${formatTime(timeMs)} is after the recording`, span);
  const gap = span.gaps.find(({ after, before }) => timeMs > after.timeMs && timeMs < before.timeMs);
  if (gap) throw inGap(formatTime(timeMs), gap);
  return history.revisionAt(timeMs);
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
  const ago = parseDuration(text.replace(/^-| ago$/g, ''));
  return ago === undefined ? parseTime(text) : nowMs - ago;
}

function notRecorded(problem: string, { first, last }: Span): HistoryError {
  return new HistoryError('not-recorded', `${problem}, which covers ${momentText(first)} to ${momentText(last)}`);
}

function inGap(what: string, { after, before }: Span['gaps'][number]): HistoryError {
  const range = `${momentText(after)} and ${momentText(before)}`;
  return new HistoryError('not-recorded', `${what} is in a gap: nothing was recorded between ${range}`);
}

function momentText({ revision, timeMs }: Moment): string {
  return `revision ${revision} (${formatTime(timeMs)})`;
}
