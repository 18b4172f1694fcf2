import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';

it('writes a long result to its end before it exits for an error', () => {
  const script = `const { exitWith } = await import(process.argv[1]);
    process.stdout.write('x'.repeat(900_000));
    exitWith('it was interrupted');`;
  const args = ['--input-type=module', '-e', script, join(import.meta.dirname, '../dist/exit-with.js')];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect([status, stdout.length, stderr]).toEqual([1, 900_000, expect.stringContaining('it was interrupted')]);
});
