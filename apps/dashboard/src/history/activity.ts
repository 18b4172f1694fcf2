import type { History, Moment, Span } from '@orrery/history';
import { BoundedMap, type Milliseconds } from '@orrery/runtime';

const bucketsMax = 128;
const knownTimes = new WeakMap<History, BoundedMap<number, Milliseconds>>();

/** When a revision was committed; for one that changed no object, the change before it. */
export async function timeOf(history: History, revision: number): Promise<Milliseconds> {
  const [change] = await history.changes({ upTo: revision, limit: 1, newestFirst: true });
  return change?.timeMs ?? (await history.span()).first.timeMs;
}

/** Revisions that divide the span evenly, with their times. They are multiples of a power of two, so a growing span needs few new lookups. */
export async function activityMarks(history: History, { first, last, gaps }: Span): Promise<Moment[]> {
  const times = knownTimes.getOrInsertComputed(history, () => new BoundedMap<number, Milliseconds>(4 * bucketsMax));
  const size = 2 ** Math.ceil(Math.log2(Math.max(1, (last.revision - first.revision) / bucketsMax)));
  const marks = [first, last, ...gaps.flatMap(({ after, before }) => [after, before])];
  for (let revision = (Math.floor(first.revision / size) + 1) * size; revision < last.revision; revision += size) {
    if (gaps.some(({ after, before }) => revision >= after.revision && revision <= before.revision)) continue;
    const timeMs = times.get(revision) ?? (await timeOf(history, revision));
    times.set(revision, timeMs);
    marks.push({ revision, timeMs });
  }
  return marks.sort((one, other) => one.revision - other.revision);
}
