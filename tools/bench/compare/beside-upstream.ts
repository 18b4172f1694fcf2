import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { checkout } from '../../pack/user-project.ts';
import type { Bench, Figure } from '../report/figure.ts';
import { median } from '../report/statistics.ts';
import { missingPrograms } from '../upstream/upstream-cluster.ts';

/** One row of a comparison, read from the result of a run. */
export interface Measure<Result> {
  readonly title: string;
  readonly unit: string;
  /** It gets no ratio, and is not printed after each run. */
  readonly isDetail?: boolean;
  of(result: Result): number;
}

export interface Comparison<Result> {
  readonly name: string;
  readonly measures: readonly Measure<Result>[];
  /** The binaries that it needs beside upstream's control plane. Default: kwok. */
  readonly needs?: readonly string[];
  /** On a new cluster of a built checkout, or without one on upstream's control plane. */
  run(folder: string, build: string | undefined): Promise<Result>;
}

/** Runs this checkout, upstream and the checkout of `--against` in alternating rounds. The figures are medians. */
export async function besideUpstream<Result>(
  { name, measures, run, needs }: Comparison<Result>,
  { folder, against, pairs, progress }: Bench,
): Promise<Figure[]> {
  const missing = missingPrograms(needs);
  if (missing.length > 0) return [{ name, value: undefined, unit: '', note: `not on PATH: ${missing.join(', ')}` }];
  const side = (title: string, build?: string) => ({ title, build, results: [] as Result[] });
  const [ours, upstream] = [side('Orrery', checkout), side('upstream')];
  const other = against === undefined ? [] : [side('the other build', against)];
  // Ours runs next to each of the others.
  const sides = [upstream, ours, ...other];
  for (let round = 0; round < pairs; round++) {
    for (const { title, build, results } of round % 2 === 0 ? sides : sides.toReversed()) {
      const result = await run(mkdtempSync(join(folder, 'run-')), build);
      results.push(result);
      const shown = measures.filter(({ isDetail }) => !isDetail);
      progress(`${title}: ${shown.map(({ of, unit }) => `${of(result).toFixed(1)} ${unit}`).join(', ')}`);
    }
  }
  const others = [upstream, ...other];
  return measures.flatMap(({ title, unit, isDetail, of }): Figure[] => {
    const note = others.map((one) => `${one.title}: ${median(one.results.map(of)).toFixed(1)}`).join(', ');
    const figure = { name: `${name}, ${title}`, value: median(ours.results.map(of)), unit, note };
    const ratios = others.map((one): Figure => {
      // A host's speed drifts, so ratios are taken within a round.
      const each = ours.results.map((result, round) => of(result) / of(one.results[round] as Result));
      const range = [Math.min(...each), Math.max(...each)].map((ratio) => ratio.toFixed(2)).join(' to ');
      return { name: `${figure.name}, against ${one.title}`, value: median(each), unit: '×', note: range };
    });
    return isDetail ? [figure] : [figure, ...ratios];
  });
}
