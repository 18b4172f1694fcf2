/** @needs git, tar */
import { execSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { checkout } from './destination.ts';
import { sourceCommit } from './source-commit.ts';

let root: string;
let commit: string;
const shell = (script: string) =>
  execSync(script, { cwd: root, encoding: 'utf8', env: { PATH: process.env.PATH }, stdio: 'pipe' });

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'orrery-commit-'));
  cpSync(join(checkout.folder, '.gitattributes'), join(root, '.gitattributes'));
  mkdirSync(join(root, 'tools/bundle'), { recursive: true });
  writeFileSync(join(root, 'tools/bundle/archived-commit.txt'), '$Format:%H$\n');
  shell('git init && git add . && git -c user.name=test -c user.email=test@example.org commit -m first');
  commit = shell('git rev-parse HEAD').slice(0, 8);
});
afterEach(() => rmSync(root, { recursive: true }));

it.each([
  ['a branch with an untracked file', 'echo > notes', '.'],
  ['packed refs', 'git pack-refs --all', '.'],
  ['a detached HEAD', 'git checkout --detach', '.'],
  ['a worktree', 'git worktree add other', 'other'],
  ['an archive', 'git archive --prefix=other/ HEAD | tar -x', 'other'],
])('finds the commit of %s, with and without git', (_, script, directory) => {
  shell(script);
  expect(sourceCommit(join(root, directory))).toBe(commit);
  expect(sourceCommit(join(root, directory), { PATH: root })).toBe(commit);
});

it('marks uncommitted changes', () => {
  shell('echo >> .gitattributes');
  expect(sourceCommit(root)).toBe(`${commit}-dirty`);
});

it("does not give a plain copy the commit of somebody's repository around it", () => {
  shell('mkdir vendor && cp -R tools vendor');
  expect(sourceCommit(join(root, 'vendor'))).toBe('unknown');
});
