import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** Runs a command with its output on stderr, and throws unless it succeeds. `env` is added to this process' environment. `isQuiet` shows only its errors. */
export async function run(command, args, { cwd, env, isQuiet } = {}) {
  const stdio = ['ignore', isQuiet ? 'ignore' : process.stderr, process.stderr];
  const [code] = await once(spawn(command, args, { cwd, env: { ...process.env, ...env }, stdio }), 'close');
  if (code !== 0) throw new Error(`${command} ${args.join(' ')} failed`);
}

export function say(message) {
  process.stderr.write(`setup: ${message}\n`);
}
