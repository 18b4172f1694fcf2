export interface IdRange {
  readonly first: number;
  readonly count: number;
}

/** Images use IDs up to that of `nobody`, and the pause container the one after it. */
export const subordinateIdsMin = 65_535;

/** The ranges in the text of `/etc/subuid` or `/etc/subgid`. `owners` are a user's name and UID; without them, everybody's. */
export function subordinateRanges(text: string, owners?: readonly string[]): IdRange[] {
  const ranges: IdRange[] = [];
  for (const [, owner = '', start, size] of text.matchAll(/^([^#:\n]+):(\d{1,10}):(\d{1,10})$/gm)) {
    const [first, count] = [Number(start), Number(size)];
    // The kernel rejects a map in which ranges overlap, as when a user is listed by name and by UID.
    const overlaps = ranges.some((other) => first < other.first + other.count && other.first < first + count);
    if (count > 0 && (!owners || (owners.includes(owner) && !overlaps))) ranges.push({ first, count });
  }
  return ranges;
}

export function idCount(ranges: readonly IdRange[]): number {
  return ranges.reduce((sum, { count }) => sum + count, 0);
}

/** The arguments of `newuidmap` after the process: the user becomes root, and the ranges follow from 1. */
export function idMapArguments(own: number, ranges: readonly IdRange[]): string[] {
  const mapped = ranges.map(({ first, count }, at) => [1 + idCount(ranges.slice(0, at)), first, count]);
  return [[0, own, 1], ...mapped].flat().map(String);
}
