import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { run, succeeded } from '../../support/orrery-command.ts';

/**
 * Builds a release from the repository's history below `parent`, with its own npm packages, and returns the directory of that build.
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
  const script = `mkdir "$1"; git archive ${commit} | tar -x -C "$1"; cd "$1"; npm ci --no-audit --no-fund; npm run build`;
  succeeded(await run('bash', ['-euo', 'pipefail', '-c', script, 'bash', folder], { timeoutMs: 550_000 }));
  return realpathSync(folder);
}
