/** One measured value. */
export interface Figure {
  readonly name: string;
  /** `undefined`: could not be measured here; `note` says why. */
  readonly value: number | undefined;
  readonly unit: string;
  /** The highest value that meets it. Only `standingTargets` have one. */
  readonly target?: number;
  readonly note?: string;
}

/** One file of this folder: measures, cleans up, answers its figures. */
export interface Benchmark {
  readonly name: string;
  /** One line for the list of benchmarks. */
  readonly about: string;
  run(bench: Bench): Promise<Figure[]>;
}

/** What a benchmark gets from outside. */
export interface Bench {
  /** A folder of its own, removed afterwards. */
  readonly folder: string;
  /** Says as well what the server does with the processor's time, where the benchmark knows how to; figures are lower then. */
  readonly profile: boolean;
  /** Another built checkout, with which some benchmarks compare this one, in so many pairs of runs. */
  readonly against: string | undefined;
  readonly pairs: number;
  /** Tells the person who waits what happens now. */
  progress(line: string): void;
}

/** `undefined` without a target, and for what was not measured. */
export function isMet({ value, target }: Figure): boolean | undefined {
  return target === undefined || value === undefined ? undefined : value <= target;
}

/** `ours` divided by `theirs`; not measured unless both are. */
export function ratioFigure(name: string, ours: Figure, theirs: Figure): Figure {
  const value = ours.value === undefined || theirs.value === undefined ? undefined : ours.value / theirs.value;
  return { name, value, unit: '×' };
}
