import { HistoryError, type Moment, type Span } from './history.ts';

/** Revisions without a gap. */
export interface Range {
  readonly first: Moment;
  readonly last: Moment;
}

/** `ranges` are in order. One that begins at the revision where its predecessor ends continues it. Throws `HistoryError` without any. */
export function spanOf(ranges: readonly Range[]): Span {
  const [oldest, newest] = [ranges[0], ranges.at(-1)];
  if (!oldest || !newest) throw new HistoryError('not-recorded', 'nothing has been recorded yet');
  const gaps = ranges.slice(1).map(({ first }, at) => ({ after: (ranges[at] as Range).last, before: first }));
  const isGap = ({ after, before }: Span['gaps'][number]) => before.revision > after.revision;
  return { first: oldest.first, last: newest.last, gaps: gaps.filter(isGap) };
}

export function rangesOf({ first, last, gaps }: Span): Range[] {
  const firsts = [first, ...gaps.map(({ before }) => before)];
  return firsts.map((moment, at) => ({ first: moment, last: gaps[at]?.after ?? last }));
}
