import { basename, dirname, join } from 'node:path';

/**
 * The command and arguments that run npm without a shell. Windows has only `npm.cmd`, which Node refuses to spawn. In an npm script it is the npm that runs
 * the script.
 */
export function npmCommand(args, { env, platform, execPath } = process) {
  const script = env.npm_execpath ?? '';
  if (basename(script) === 'npm-cli.js') return [execPath, [script, ...args]];
  if (platform === 'win32') return [execPath, [join(dirname(execPath), 'node_modules/npm/bin/npm-cli.js'), ...args]];
  return ['npm', [...args]];
}
