import { existsSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { expect, it } from '@jest/globals';
import { builtOnce } from './built-once.ts';

it('callers share one build until an input changes, and a failed build is not kept', async () => {
  const source = mkdtempSync(join(tmpdir(), 'orrery-built-'));
  const recipe = { kind: basename(source), inputs: [source] };
  let builds = 0;
  const build = () => builtOnce(recipe, async (directory) => writeFileSync(join(directory, 'count'), String(++builds)));
  const countIn = (directory: string) => readFileSync(join(directory, 'count'), 'utf8');

  await expect(builtOnce(recipe, () => Promise.reject(new Error('no compiler')))).rejects.toThrow('no compiler');
  const shared = await Promise.all([build(), build()]);
  writeFileSync(join(source, 'main.go'), '');
  const changed = await build();
  expect([...shared, changed].map(countIn)).toEqual(['1', '1', '2']);
  for (const path of [source, dirname(changed)]) rmSync(path, { recursive: true });
});

it('a new build removes old ones, unless a test has just asked for them', async () => {
  const build = (name: string) =>
    builtOnce({ kind: `old-${process.pid}`, inputs: [], settings: [name] }, async () => {});
  const old = [await build('used'), await build('unused')];
  for (const directory of old) utimesSync(directory, 0, 0);

  await build('used');
  const added = await build('added');
  expect(old.map((directory) => existsSync(directory))).toEqual([true, false]);
  rmSync(dirname(added), { recursive: true });
});
