import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { checkout as ownCheckout } from '../../pack/user-project.ts';
import type { Bench } from '../report/figure.ts';
import type { Cost } from './cost.ts';

/** Something that a test waits for. It runs on any built checkout. */
export interface Workload {
  readonly about: string;
  /** Prepares what all runs on this checkout share, unmeasured, and returns one run. What it leaves running goes into `cleanUp`. */
  setUp(checkout: string, bench: Bench, cleanUp: AsyncDisposableStack): Promise<(bench: Bench) => Promise<Cost>>;
}

/** A workload whose runs share nothing. */
export function afresh(about: string, run: (checkout: string, bench: Bench) => Promise<Cost>): Workload {
  return { about, setUp: async (checkout) => (bench) => run(checkout, bench) };
}

/** The costs of each checkout, in the order given. They are set up side by side. Their runs alternate, and each goes first in turn. */
export async function alternatingRuns(
  workload: Workload,
  checkouts: readonly string[],
  rounds: number,
  bench: Bench,
): Promise<Cost[][]> {
  await using cleanUp = new AsyncDisposableStack();
  const inNewFolder = (): Bench => ({ ...bench, folder: mkdtempSync(join(bench.folder, 'run-')) });
  const setUps = checkouts.map(async (checkout) => {
    return { checkout, run: await workload.setUp(checkout, inNewFolder(), cleanUp), costs: [] as Cost[] };
  });
  // No set-up is still starting processes when a failure ends the benchmark.
  await Promise.allSettled(setUps);
  const builds = await Promise.all(setUps);
  for (let round = 0; round < rounds; round++) {
    for (const { checkout, run, costs } of round % 2 === 0 ? builds.toReversed() : builds) {
      const cost = await run(inNewFolder());
      bench.progress(`${checkout}: ${cost.cpuSeconds.toFixed(2)} s of CPU time, in ${cost.seconds.toFixed(2)} s`);
      costs.push(cost);
    }
  }
  return builds.map(({ costs }) => costs);
}

/** Of each run on this checkout. */
export async function wallSeconds(workload: Workload, runs: number, bench: Bench): Promise<number[]> {
  return (await alternatingRuns(workload, [ownCheckout], runs, bench)).flat().map(({ seconds }) => seconds);
}
