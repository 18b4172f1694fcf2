import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { RunTmpdir } from './run-tmpdir.ts';

it('removes what tests have left, unless something is mounted there', () => {
  const directory = new RunTmpdir();
  const left = join(realpathSync(directory.path), 'left');
  mkdirSync(left);
  expect(directory.remove(`/dev/sda1 ${left} ext4 rw 0 0\n`)).toContain('has mounts');
  expect(existsSync(left)).toBe(true);
  expect(directory.remove()).toBeUndefined();
  expect(existsSync(directory.path)).toBe(false);
});
