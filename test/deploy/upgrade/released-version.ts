import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { repository, run, succeeded } from '../../support/orrery-command.ts';

/** The last release: clusters that it runs must be upgradable, and its messages readable. */
export const releasedCommit = '3923541';

/**
 * Builds the last release from the repository's history in an empty folder, with today's npm packages, and answers the path of its `orrery` command.
 * `ORRERY_RELEASED` names a folder in which that has been done before.
 */
export async function buildReleasedVersion(folder: string): Promise<string> {
  const built = process.env.ORRERY_RELEASED;
  if (built) return join(built, 'apps/orrery/bin/orrery.js');
  if ((await run('git', ['cat-file', '-e', `${releasedCommit}^{commit}`])).exitCode !== 0) {
    throw new Error(
      `the last release, commit ${releasedCommit}, is not in this copy's history: run git fetch --unshallow in a clone, ` +
        'or set ORRERY_RELEASED to a folder in which that commit is built',
    );
  }
  await shell(`git archive ${releasedCommit} | tar -x -C "$1"`, folder);
  linkPackages(folder);
  await shell('cd "$1"; node tools/generate/messages.ts; node tools/generate/api.ts; tsc -b apps/orrery', folder);
  return join(folder, 'apps/orrery/bin/orrery.js');
}

function linkPackages(folder: string): void {
  const [ours, theirs] = [join(repository, 'node_modules'), join(folder, 'node_modules')];
  mkdirSync(join(theirs, '@orrery'), { recursive: true });
  for (const name of readdirSync(ours)) if (name !== '@orrery') symlinkSync(join(ours, name), join(theirs, name));
  for (const group of ['apps', 'libs']) {
    for (const place of readdirSync(join(folder, group)).map((name) => join(folder, group, name))) {
      symlinkSync(place, join(theirs, JSON.parse(readFileSync(join(place, 'package.json'), 'utf8')).name));
    }
  }
}

async function shell(script: string, folder: string): Promise<void> {
  const env = { ...process.env, PATH: `${join(repository, 'node_modules/.bin')}:${process.env.PATH}` };
  succeeded(await run('bash', ['-euo', 'pipefail', '-c', script, 'bash', folder], { env, timeoutMs: 400_000 }));
}
