/** The long tier, in parts that each take at most half an hour on two cores. */
import { type Plan, stepsOf } from './plans.ts';

interface LongPart {
  /** The test files that it runs. */
  readonly files: RegExp;
  /** The sources that they test. A change of one of those, or of one of its files, affects the part. */
  readonly sources: RegExp;
  /** Environment variables that change what the tests do. Default: every variation runs. */
  readonly variables?: Readonly<Record<string, string>>;
}

const longParts: Readonly<Record<string, LongPart>> = {
  all: { files: /./, sources: /./ },
};

export const longPartNames: readonly string[] = Object.keys(longParts);

export function planOfPart(name: string, testFiles: readonly string[]): Plan {
  const part = longParts[name];
  const files = testFiles.filter((path) => part?.files.test(path));
  return [[stepsOf({ name, files, variables: part?.variables ?? { ORRERY_TEST_LONG: '1' } })]];
}

export function affectedParts(changed: readonly string[]): string[] {
  return Object.entries(longParts)
    .filter(([, { files, sources }]) => changed.some((path) => sources.test(path) || files.test(path)))
    .map(([name]) => name);
}
