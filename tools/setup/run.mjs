import { spawn } from 'node:child_process';
import { once } from 'node:events';

export async function run(command, args, cwd) {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const child = spawn(command, args, { cwd, env, stdio: ['ignore', process.stderr, process.stderr] });
  const [code] = await once(child, 'close');
  if (code !== 0) throw new Error(`${command} ${args.join(' ')} failed`);
}

export function say(message) {
  process.stderr.write(`setup: ${message}\n`);
}
