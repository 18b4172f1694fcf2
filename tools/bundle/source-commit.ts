/**
 * The commit that a build is made from.
 *
 *   node tools/bundle/source-commit.ts      prints it, as a key of Nx's cache
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { checkout } from './destination.ts';

if (import.meta.main) process.stdout.write(`${sourceCommit(checkout.folder)}\n`);

/** Eight digits, with `-dirty` if git reports changes to tracked files; or `unknown`. A repository above `root` does not count. */
export function sourceCommit(root: string, env = process.env): string {
  if (!existsSync(join(root, '.git'))) return abbreviated(textOf(root, 'tools/bundle/archived-commit.txt'));
  const args = ['--no-optional-locks', 'status', '--porcelain=v2', '--branch', '--untracked-files=no'];
  const { status, stdout } = spawnSync('git', args, { cwd: root, env, encoding: 'utf8' });
  if (status !== 0) return abbreviated(headFromFiles(root));
  // In its own clone of a git dependency, npm may have rewritten the lockfile.
  const isDirty = /^[12u] /m.test(stdout) && env._PACOTE_NO_PREPARE_ === undefined;
  return abbreviated(/^# branch\.oid (.+)/m.exec(stdout)?.[1], isDirty ? '-dirty' : '');
}

/** For a host without git, or a checkout that git rejects because another user owns it. */
function headFromFiles(root: string): string | undefined {
  // In a worktree or submodule, `.git` is a file that names the directory.
  const own = resolve(root, textOf(root, '.git')?.replace('gitdir: ', '') ?? '.git');
  const head = textOf(own, 'HEAD');
  if (!head?.startsWith('ref: ')) return head;
  const ref = head.slice('ref: '.length);
  const common = resolve(own, textOf(own, 'commondir') ?? '.');
  const packed = textOf(common, 'packed-refs')?.split('\n');
  return textOf(common, ref) ?? packed?.find((line) => line.endsWith(` ${ref}`));
}

function abbreviated(hash = '', suffix = ''): string {
  return /^[0-9a-f]{40}/.test(hash) ? hash.slice(0, 8) + suffix : 'unknown';
}

function textOf(directory: string, file: string): string | undefined {
  const path = join(directory, file);
  return existsSync(path) && statSync(path).isFile() ? readFileSync(path, 'utf8').trim() : undefined;
}
