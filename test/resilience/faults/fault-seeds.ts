/**
 * The seeds of a test of faults: the first of `few`, all of them in the long tests, or as many as `ORRERY_RUNS` says, from `ORRERY_SEED` on. A failing test's
 * name has its seed.
 */
export function faultSeeds(few: readonly number[]): number[] {
  const { ORRERY_SEED: first, ORRERY_RUNS: runs, ORRERY_TEST_LONG: long } = process.env;
  if (first === undefined && runs === undefined) return long ? [...few] : few.slice(0, 1);
  const from = Number(first ?? few[0]);
  return Array.from({ length: Number(runs ?? 1) }, (_, index) => from + index);
}
