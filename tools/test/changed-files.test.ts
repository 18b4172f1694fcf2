/** @needs git */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { changedFiles } from './changed-files.ts';

const cwd = mkdtempSync(join(tmpdir(), 'orrery-change-'));
afterAll(() => rmSync(cwd, { recursive: true }));

function commit(file: string): void {
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.org'];
  writeFileSync(join(cwd, file), '');
  for (const args of [['init'], ['add', file], ['commit', '--no-gpg-sign', '--message', file]])
    execFileSync('git', [...author, ...args], { cwd, stdio: 'pipe' });
}

it('a change is the commits after a base, and what is not committed', () => {
  commit('old');
  commit('first ü');
  commit('second');
  expect(changedFiles(cwd, 'HEAD')).toEqual([]);
  expect(changedFiles(cwd, 'HEAD~2')).toEqual(['first ü', 'second']);
  writeFileSync(join(cwd, 'old'), 'edited');
  writeFileSync(join(cwd, 'untracked'), '');
  expect(changedFiles(cwd, 'HEAD~1')).toEqual(['old', 'second', 'untracked']);
  expect(() => changedFiles(cwd, 'absent')).toThrow('"absent" names no commit');
});
