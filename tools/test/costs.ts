/** What each test file has cost in a run of `.ci/run --record-costs`. The figures order the files, and show which of them have grown. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestFile } from './jest-report.ts';

export interface Cost {
  readonly cpuSeconds: number;
  readonly seconds: number;
}

/** By the path of the test file. */
export type Costs = ReadonlyMap<string, Cost>;

/** A file that costs no more than this is not recorded. */
const cheap: Cost = { cpuSeconds: 2, seconds: 4 };
/** A file has outgrown its cost beyond this factor, and beyond what the start of a worker costs its first file. */
const growthMax = 1.5;
const workerStartCpuSeconds = 3;

const pathOf = (tier: string): string => join(import.meta.dirname, 'costs', `${tier}.tsv`);

/** Empty for a tier without a record. */
export function recordedCosts(tier: string): Costs {
  const lines = existsSync(pathOf(tier)) ? readFileSync(pathOf(tier), 'utf8').split('\n').slice(1, -1) : [];
  return new Map(
    lines.map((line) => {
      const [path = '', cpuSeconds, seconds] = line.split('\t');
      return [path, { cpuSeconds: Number(cpuSeconds), seconds: Number(seconds) }];
    }),
  );
}

export function recordCosts(tier: string, files: readonly TestFile[]): void {
  const lines = files
    .filter(({ cpuSeconds, seconds }) => cpuSeconds > cheap.cpuSeconds || seconds > cheap.seconds)
    .map(({ path, cpuSeconds, seconds }) => `${path}\t${Math.ceil(cpuSeconds)}\t${Math.ceil(seconds)}\n`);
  writeFileSync(pathOf(tier), `file\tCPU seconds\tseconds\n${lines.sort().join('')}`);
}

export function costOf(costs: Costs, path: string): Cost {
  return costs.get(path) ?? cheap;
}

/** The files that have cost much more than recorded. The recorded files' median ratio allows for a slower host. */
export function outgrown(files: readonly TestFile[], costs: Costs): TestFile[] {
  const ratioOf = ({ path, cpuSeconds }: TestFile): number => cpuSeconds / costOf(costs, path).cpuSeconds;
  const ratios = files.filter(({ path }) => costs.has(path)).map(ratioOf);
  const slowness = Math.max(1, ratios.sort((one, other) => one - other)[Math.floor((ratios.length - 1) / 2)] ?? 1);
  return files.filter(
    ({ path, cpuSeconds }) =>
      cpuSeconds > slowness * (growthMax * costOf(costs, path).cpuSeconds + workerStartCpuSeconds),
  );
}
