import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { open, unlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

const program = fileURLToPath(new URL('../../../../apps/orrery/bin/orrery.js', import.meta.url));

/**
 * The result of this package's `orrery COMMAND --json ARGS`. Its warnings go to standard error, or into the error that is thrown.
 * If the test run is killed, the command must still reach its own cleanup. So it has its own session, and writes its messages to a file and not a pipe.
 */
export async function runOrrery<Result>(command: string, args: readonly string[]): Promise<Result> {
  const path = join(tmpdir(), `orrery-messages-${randomUUID()}`);
  await using file = await open(path, 'wx+', 0o600);
  await unlink(path);
  const child = spawn(process.execPath, [program, ...command.split(' '), '--json', ...args], {
    detached: true,
    windowsHide: true,
    stdio: ['ignore', 'pipe', file.fd],
  });
  const [output, [exitCode, signal]] = await Promise.all([
    child.stdout ? text(child.stdout) : '',
    once(child, 'close'),
  ]);
  const messages = await text(file.createReadStream({ start: 0, autoClose: false }));
  if (exitCode !== 0)
    throw new Error(`orrery ${command} failed (${signal ?? `exit code ${exitCode}`}):\n${messages.trim()}`);
  process.stderr.write(messages);
  return JSON.parse(output);
}
