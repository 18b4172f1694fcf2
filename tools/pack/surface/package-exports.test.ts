import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, it } from '@jest/globals';
import { packageApiPage, pageFile } from './package-api-page.ts';
import { exportsReport, type PackageExport, reportFile } from './package-exports.ts';

const read = (path: string) => readFileSync(join(import.meta.dirname, '../../..', path), 'utf8');
let exported: PackageExport[];

beforeAll(async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [join(import.meta.dirname, 'main.ts'), '--json']);
  exported = JSON.parse(stdout);
}, 60_000);

it('exports what the report lists (update it with `node tools/pack/surface/main.ts`)', () => {
  expect(exportsReport(exported)).toBe(read(reportFile));
});

it('has a current reference page (update it with `node tools/pack/surface/main.ts`)', () => {
  expect(packageApiPage(exported)).toBe(read(pageFile));
});

it('exports every name of release 602328a0, and its values as values', () => {
  const released = read('tools/pack/surface/testdata/released-602328a0.txt').trimEnd().split('\n');
  const present = new Set(
    exported.flatMap(({ entry, name, isValue }) => [
      `${entry} ${name} type`,
      ...(isValue ? [`${entry} ${name} value`] : []),
    ]),
  );
  expect(released).toHaveLength(1001);
  expect(released.filter((line) => !present.has(line))).toEqual([]);
});

it('exports every built-in kind', () => {
  const kinds = [...read('libs/api/src/generated/kinds.ts').matchAll(/^export const (\w+)/gm)].map(([, name]) => name);
  const values = exported.filter(({ isGenerated, isValue }) => isGenerated && isValue).map(({ name }) => name);
  expect(values).toEqual(kinds.sort());
});
