/**
 * npm runs this in each checkout after `npm install`, and in the copy that it makes of the repository for `npm install git+…`. There it builds, and turns the
 * copy into the package that people install. Plain JavaScript, because it runs on whatever Node there is.
 */
import { spawnSync } from 'node:child_process';
import { npmCommand } from '../setup/npm-command.mjs';

/** npm sets it while it prepares a dependency from git, to the addresses of all that it prepares. */
const isDependency = process.env._PACOTE_NO_PREPARE_ !== undefined;

if (isDependency) {
  for (const command of [npmCommand(['run', '--silent', 'build']), [process.execPath, ['tools/pack/in-place.ts']]]) {
    const { status } = spawnSync(...command, { stdio: ['ignore', 'inherit', 'inherit'] });
    if (status !== 0) process.exit(status ?? 1);
  }
}
