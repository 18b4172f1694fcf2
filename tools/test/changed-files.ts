import { spawnSync } from 'node:child_process';

/** The paths that have changed since the checkout branched off `base`, committed or not. Throws for a `base` that git does not know. */
export function changedFiles(root: string, base: string): string[] {
  const git = (...args: string[]): string[] => {
    const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
    if (status !== 0) throw new Error(`"${base}" names no commit of this repository`);
    return stdout.split('\0').filter(Boolean);
  };
  return [
    ...git('diff', '--name-only', '--no-renames', '--relative', '-z', '--merge-base', '--end-of-options', base),
    ...git('ls-files', '--others', '--exclude-standard', '-z'),
  ];
}
