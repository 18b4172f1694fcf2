import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';

const binary = join(import.meta.dirname, '../../apps/orrery/bin/orrery.js');
const testdata = join(import.meta.dirname, 'testdata');
const cwd = mkdtempSync(join(tmpdir(), 'orrery-test-types-'));
afterAll(() => rmSync(cwd, { recursive: true }));

const types = (args: string[], input = '') =>
  spawnSync(process.execPath, [binary, 'types', ...args], { cwd, input, encoding: 'utf8' });
/** `foreign-kinds.test.ts` compiles and uses it, under the checkout's name of the package. */
const expected = readFileSync(join(import.meta.dirname, 'gear.golden.ts'), 'utf8').replace('@orrery/', 'orrery/');

it('prints the kinds of CRDs on standard input', () => {
  expect(types(['-'], readFileSync(join(testdata, 'gear-crd.yaml'), 'utf8')).stdout).toBe(expected);
});

it('writes those of a directory to a file, and skips other objects', () => {
  expect(types([testdata, '--out', 'src/kinds.ts']).stdout).toBe('wrote Gear, GearV1beta1 to src/kinds.ts\n');
  expect(readFileSync(join(cwd, 'src/kinds.ts'), 'utf8')).toBe(expected);
});

it.each([
  [[join(testdata, 'gear.yaml')], 1, 'gear.yaml: no CustomResourceDefinition'],
  [['absent.yaml'], 1, 'absent.yaml: no such file or directory'],
  [[testdata, '--out', 'kinds.js'], 2, '--out names a TypeScript file'],
])('fails in one line: %#', (args, status, message) => {
  const result = types(args);
  expect([result.status, result.stdout, result.stderr.trimEnd().split('\n')]).toEqual([
    status,
    '',
    [expect.stringContaining(message)],
  ]);
});
