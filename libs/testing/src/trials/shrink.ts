/** A failed trial, with the parts of its plan that took effect: faults or steps. */
export interface Shrinkable<Trial, Part> {
  readonly trialsMax: number;
  partsOf(trial: Trial): readonly Part[];
  /** Runs a trial with only these parts. `undefined` unless it fails in the same way. */
  retry(parts: readonly Part[]): Promise<Trial | undefined>;
}

/** Leaves out parts, by halves and then one by one, as long as the same thing goes wrong. One part always remains. */
export async function shrink<Trial, Part>(
  first: Trial,
  { trialsMax, partsOf, retry }: Shrinkable<Trial, Part>,
): Promise<Trial> {
  let best = first;
  let trialsLeft = trialsMax;
  for (let size = partsOf(best).length; size > 1;) {
    size = Math.ceil(size / 2);
    for (let at = 0; Math.max(at, size) < partsOf(best).length && trialsLeft > 0; trialsLeft--) {
      const shorter = await retry(partsOf(best).toSpliced(at, size));
      if (shorter === undefined) at += size;
      else best = shorter;
    }
  }
  return best;
}
