/** @needs git */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { changedFiles } from './changed-files.ts';

const cwd = mkdtempSync(join(tmpdir(), 'orrery-change-'));
afterAll(() => rmSync(cwd, { recursive: true }));

function commit(file: string, date: string): void {
  const env = { ...process.env, GIT_COMMITTER_DATE: date };
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.org'];
  writeFileSync(join(cwd, file), '');
  for (const args of [['init'], ['add', file], ['commit', '--no-gpg-sign', '--message', file]])
    execFileSync('git', [...author, ...args], { cwd, env, stdio: 'pipe' });
}

it('a change is the last commits, or those after a base, and what is not committed', () => {
  commit('old', '2020-01-01T09:00:00Z');
  expect(changedFiles(cwd)).toBeUndefined();
  commit('first ü', '2020-01-02T09:00:00Z');
  commit('second', '2020-01-02T17:00:00Z');
  expect(changedFiles(cwd)).toEqual(['first ü', 'second']);
  writeFileSync(join(cwd, 'old'), 'edited');
  expect(changedFiles(cwd, 'HEAD~1')).toEqual(['old', 'second']);
  expect(() => changedFiles(cwd, 'absent')).toThrow('not "absent"');
});
