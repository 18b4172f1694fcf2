/** Both ends belong to it. */
export interface SequenceRange {
  readonly from: number;
  readonly to: number;
}

/** Ascending, and neither overlapping nor adjacent. */
export type SequenceRanges = readonly SequenceRange[];

/** Of ranges in any order. Empty ones are left out. */
export function unionOf(ranges: readonly SequenceRange[]): SequenceRanges {
  const merged: { from: number; to: number }[] = [];
  for (const { from, to } of ranges.filter(({ from, to }) => from <= to).sort((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last && from <= last.to + 1) last.to = Math.max(last.to, to);
    else merged.push({ from, to });
  }
  return merged;
}

export function rangesOf(sequences: readonly number[]): SequenceRanges {
  return unionOf(sequences.map((sequence) => ({ from: sequence, to: sequence })));
}

export function without(ranges: readonly SequenceRange[], removed: SequenceRanges): SequenceRanges {
  return unionOf(ranges).flatMap(({ from, to }) => {
    const holes = removed.filter((hole) => hole.from <= to && from <= hole.to);
    const starts = [from, ...holes.map((hole) => hole.to + 1)];
    return unionOf(starts.map((start, index) => ({ from: start, to: (holes[index]?.from ?? to + 1) - 1 })));
  });
}

export function overlaps(ranges: SequenceRanges, { from, to }: SequenceRange): boolean {
  return ranges.some((range) => Math.max(range.from, from) <= Math.min(range.to, to));
}
