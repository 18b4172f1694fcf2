/** Consecutive lines that two texts share, and where they start in each. */
export interface CommonRun {
  readonly before: number;
  readonly after: number;
  readonly length: number;
}

type Range = readonly [from: number, to: number];

/** Line comparisons for one pair of texts. What is left after them counts as replaced. */
const comparisonsMax = 1_000_000;
/** From this many lines on, those that make up over 1 % of the text cannot anchor a run. */
const longTextLines = 200;

/** In ascending order, by Ratcliff-Obershelp matching as upstream's diffs use it: the longest run, then the same on both sides of it. */
export function commonRuns(before: readonly string[], after: readonly string[]): CommonRun[] {
  const finder = new RunFinder(before, after);
  const runs: CommonRun[] = [];
  const open: [Range, Range][] = [
    [
      [0, before.length],
      [0, after.length],
    ],
  ];
  for (const [old, now] of open) {
    const run = finder.longest(old, now);
    if (run.length === 0) continue;
    runs.push(run);
    open.push([
      [old[0], run.before],
      [now[0], run.after],
    ]);
    open.push([
      [run.before + run.length, old[1]],
      [run.after + run.length, now[1]],
    ]);
  }
  return runs.sort((a, b) => a.before - b.before);
}

class RunFinder {
  private comparisonsLeft = comparisonsMax;
  /** The positions of each line in `after`. */
  private readonly anchors: Map<string | undefined, number[]>;

  constructor(
    private readonly before: readonly string[],
    private readonly after: readonly string[],
  ) {
    const countMax = after.length < longTextLines ? Infinity : after.length / 100 + 1;
    const positions = Map.groupBy(after.keys(), (index) => after[index]);
    this.anchors = new Map([...positions].filter(([, { length }]) => length <= countMax));
  }

  longest(old: Range, now: Range): CommonRun {
    const { before, after, length } = this.longestOfAnchors(old, now);
    const matchesAt = (offset: number) =>
      contains(old, before + offset) &&
      contains(now, after + offset) &&
      this.before[before + offset] === this.after[after + offset];
    let [from, to] = [0, length];
    while (matchesAt(from - 1)) from -= 1;
    while (matchesAt(to)) to += 1;
    return { before: before + from, after: after + from, length: to - from };
  }

  private longestOfAnchors(old: Range, now: Range): CommonRun {
    let best = { before: old[0], after: now[0], length: 0 };
    let lengthsByEnd = new Map<number, number>();
    for (let line = old[0]; line < old[1] && this.comparisonsLeft > 0; line += 1) {
      const positions = this.anchors.get(this.before[line]) ?? [];
      this.comparisonsLeft -= positions.length + 1;
      const ends = positions.filter((position) => contains(now, position));
      lengthsByEnd = new Map(ends.map((end) => [end, (lengthsByEnd.get(end - 1) ?? 0) + 1]));
      for (const [end, length] of lengthsByEnd)
        if (length > best.length) best = { before: line + 1 - length, after: end + 1 - length, length };
    }
    return best;
  }
}

function contains([from, to]: Range, index: number): boolean {
  return index >= from && index < to;
}
