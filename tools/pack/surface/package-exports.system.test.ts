import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, it } from '@jest/globals';
import { packageApiPage, pageFile } from './package-api-page.ts';
import {
  type Declaration,
  exportsReport,
  type PackageExport,
  reportFile,
  signaturesFile,
  signaturesReport,
} from './package-exports.ts';

const read = (path: string) => readFileSync(join(import.meta.dirname, '../../..', path), 'utf8');
let exported: PackageExport[];
let declarations: Declaration[];

beforeAll(async () => {
  const args = [join(import.meta.dirname, 'main.ts'), '--json'];
  const { stdout } = await promisify(execFile)(process.execPath, args, { maxBuffer: 64 << 20 });
  ({ exported, declarations } = JSON.parse(stdout));
}, 60_000);

it('exports what the report lists (update it with `node tools/pack/surface/main.ts`)', () => {
  expect(exportsReport(exported)).toBe(read(reportFile));
});

it('has the signatures of the report (build, and update it with `node tools/pack/surface/main.ts`)', () => {
  expect(signaturesReport(declarations)).toBe(read(signaturesFile));
});

it('reports public members with their parameters, also of types that are not exported', () => {
  const textOf = (name: string) => declarations.find((one) => one.name === name)?.text;
  expect(textOf('TestCluster')).toContain('crash(unit: string)');
  expect(textOf('TestCluster')).not.toMatch(/private (?!constructor)|\/\*/);
  expect(exported.map(({ name }) => name)).not.toContain('VirtualTime');
  expect(textOf('VirtualTime')).toContain('advance(');
});

it('has a current reference page (update it with `node tools/pack/surface/main.ts`)', () => {
  expect(packageApiPage(exported)).toBe(read(pageFile));
});

it('describes every export, member and option in the reference', () => {
  const page = packageApiPage(exported);
  expect(page.match(/^.*\| +\|$|^### .*\n\n\n/gm) ?? []).toEqual([]);
  expect(page).toContain('| `crash(unit: string): Promise<void>` | ');
  expect(page).toContain('| `seed?: number` | Same seed, same history. Default 1. |');
});

it('exports every built-in kind', () => {
  const kinds = [...read('libs/api/src/generated/kinds.ts').matchAll(/^export const (\w+)/gm)].map(([, name]) => name);
  const values = exported.filter(({ isGenerated, isValue }) => isGenerated && isValue).map(({ name }) => name);
  expect(values).toEqual(kinds.sort());
});
