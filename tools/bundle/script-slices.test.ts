import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { filesReachedFrom, sliceableScript } from './script-slices.ts';

const { CachedScript } = process.getBuiltinModule('node:module').createRequire(import.meta.url)('./cached-script.cjs');
const folder = mkdtempSync(join(tmpdir(), 'orrery-slices-'));
afterAll(() => rmSync(folder, { recursive: true }));

const script = `(function (exports) {
// programs/left.js
function left() { return '${'μ'.repeat(20_000)}'; }
// programs/right.js
function right() { return new Error().stack; }
// <stdin>
exports.left = () => left();
exports.right = () => right();
})
`;

it('a slice has only its files, on the lines that they have in the whole script', async () => {
  const slices = new Map(['left', 'right'].map((name) => [name, new Set([`${name}.js`])]));
  const file = join(folder, 'script.js');
  writeFileSync(file, `${await sliceableScript(script, slices)}// digest\n`);
  const [whole, left, right] = [undefined, 'left', 'right'].map((slice) => new CachedScript(file, '', slice));

  expect(left.run().left()).toBe('μ'.repeat(20_000));
  expect(right.source.length).toBeLessThan(1_000);
  expect(() => right.run().left()).toThrow('left is not defined');
  const place = (one: typeof whole) => /script\.js:\d+:\d+/.exec(one.run().right())?.[0];
  expect(place(right)).toBeDefined();
  expect(place(right)).toBe(place(whole));
  expect(new Set([whole, left, right].map(({ places }) => places[0])).size).toBe(3);
});

it('leaves out what only an omitted dynamic import reaches', () => {
  const output = (entryPoint: string | undefined, statics: string[], dynamics: string[] = []) => ({
    entryPoint,
    imports: [
      ...statics.map((path) => ({ path, kind: 'import-statement' })),
      ...dynamics.map((path) => ({ path, kind: 'dynamic-import' })),
    ],
  });
  const outputs = {
    'out/main.js': output('main', ['out/shared.js'], ['out/kept.js', 'out/omitted.js']),
    'out/kept.js': output('kept', ['out/shared.js']),
    'out/omitted.js': output('omitted', ['out/shared.js', 'out/own.js']),
    'out/shared.js': output(undefined, []),
    'out/own.js': output(undefined, []),
  };
  expect([...filesReachedFrom(outputs as never, 'out/main.js', /omitted/)]).toEqual([
    'main.js',
    'shared.js',
    'kept.js',
  ]);
});
