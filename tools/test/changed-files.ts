import { spawnSync } from 'node:child_process';

/** A clean clone does not know where a change began, so the commits of this long before its last one count as one change. */
const changeSeconds = 12 * 3600;

/** The paths that differ from `base`, committed or not; `undefined` without git or enough history. Throws for a `base` that git does not know. */
export function changedFiles(root: string, base?: string): string[] | undefined {
  const git = (...args: string[]): string | undefined => {
    const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
    return status === 0 ? stdout.trim() : undefined;
  };
  const begin = Number(git('log', '-1', '--format=%ct')) - changeSeconds;
  const commit = base
    ? git('merge-base', '--end-of-options', base, 'HEAD')
    : git('rev-list', '-1', '--first-parent', `--min-age=${begin}`, 'HEAD');
  if (base && !commit) throw new Error(`ORRERY_TEST_BASE must name a commit of this repository, not "${base}"`);
  if (!commit) return undefined;
  return git('diff', '--name-only', '--no-renames', '--relative', '-z', commit)?.split('\0').filter(Boolean);
}
