import { cpSync, mkdirSync, readdirSync, readFileSync, realpathSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { firstRelease } from '../../releases/releases.ts';
import { repository, run, succeeded } from '../../support/orrery-command.ts';

/**
 * Builds a release from the repository's history below `parent`, with today's npm packages, and returns the directory of that build.
 * `ORRERY_RELEASED` names a directory that has such builds already, each named after its commit.
 */
export async function buildRelease(commit: string, parent: string): Promise<string> {
  const built = process.env.ORRERY_RELEASED;
  if (built) return realpathSync(join(built, commit));
  if ((await run('git', ['cat-file', '-e', `${commit}^{commit}`])).exitCode !== 0) {
    throw new Error(
      `release ${commit} is not in this copy's history: run git fetch --unshallow in a clone, ` +
        `or build it in DIR/${commit} and set ORRERY_RELEASED=DIR`,
    );
  }
  const folder = join(parent, commit);
  await shell(`mkdir "$1"; git archive ${commit} | tar -x -C "$1"`, folder);
  linkPackages(folder);
  await shell('cd "$1"; for lib in proto api; do npm run -s generate --prefix libs/$lib; done; tsc -b', folder);
  if (commit !== firstRelease)
    await shell('cd "$1"; node tools/bundle/bundle-packages.ts; node tools/bundle/bundle-programs.ts', folder);
  return realpathSync(folder);
}

function linkPackages(folder: string): void {
  const [ours, theirs] = [join(repository, 'node_modules'), join(folder, 'node_modules')];
  mkdirSync(join(theirs, '@orrery'), { recursive: true });
  // The release's bundler recognizes Nest's files by their real paths.
  cpSync(join(ours, '@nestjs'), join(theirs, '@nestjs'), { recursive: true });
  for (const name of readdirSync(ours))
    if (!['@orrery', '@nestjs', '.cache'].includes(name)) symlinkSync(join(ours, name), join(theirs, name));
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
