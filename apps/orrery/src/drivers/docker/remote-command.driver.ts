import { once } from 'node:events';
import { decodeFrames } from '../../channels/container-link/frames.driver.ts';
import { CaughtSignals, type Exit } from '../../terminal/foreground.driver.ts';
import { jsonMessagesVariable } from '../../terminal/message-line.driver.ts';
import { terminalAbilities } from '../../terminal/system-terminal.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { connectionLost, type Link } from './link.driver.ts';
import type { FileNames } from './remote-arguments.ts';
import { RemoteReport } from './remote-report.ts';

/** How a command in the container meets this process's input and output. */
export interface RemoteIo {
  readonly readsInput?: boolean;
  readonly startsCluster?: boolean;
  readonly env?: Readonly<Record<string, string>>;
  /** For standard output (1) and standard error (2). */
  write(descriptor: 1 | 2, data: Buffer): Promise<void> | void;
}

/** Runs `orrery` in the container as if on this terminal, and passes signals on to it. Throws `LinkError`. */
export async function runRemotely(link: Link, args: readonly string[], io: RemoteIo): Promise<Exit> {
  const command = { args, env: { ...terminalAbilities(), ...io.env }, startsCluster: io.startsCluster };
  const { stream, accepted } = link.open({ kind: 'run', command });
  const signals = new CaughtSignals();
  // If the link has gone, the loop below reports that.
  signals.onSignal = (signal) => void link.ask({ kind: 'signal', signal }).catch(() => undefined);
  if (io.readsInput) process.stdin.pipe(stream);
  else stream.end();
  try {
    await accepted;
    for await (const { channel, data } of decodeFrames(stream)) {
      if (channel === 0) return JSON.parse(data.toString());
      await io.write(channel === 1 ? 1 : 2, data);
    }
    throw connectionLost();
  } catch (error) {
    throw String((error as NodeJS.ErrnoException).code).match(/^ERR_(HTTP2|STREAM)_/) ? connectionLost() : error;
  } finally {
    signals.close();
    if (io.readsInput) process.stdin.destroy();
  }
}

export async function writeOut(descriptor: 1 | 2, data: Buffer): Promise<void> {
  const stream = descriptor === 1 ? process.stdout : process.stderr;
  if (!stream.write(data)) await once(stream, 'drain');
}

/** The same for a step of one of this host's commands. Resolves with the result of `--json`, and reports the rest on `terminal`. */
export async function remoteResult<T>(
  link: Link,
  args: readonly string[],
  terminal: Terminal,
  { names, ...io }: Omit<RemoteIo, 'write'> & { readonly names?: FileNames } = {},
): Promise<T> {
  const report = new RemoteReport(terminal, (text) => names?.translate(text) ?? text);
  const output: Buffer[] = [];
  const exit = await runRemotely(link, ['--json', ...args], {
    ...io,
    env: { [jsonMessagesVariable]: 'all' },
    write: (descriptor, data) => {
      if (descriptor === 1) output.push(data);
      else report.add(data);
    },
  }).finally(() => terminal.progress(''));
  if (exit === 0) return JSON.parse(Buffer.concat(output).toString() || '{}');
  throw report.failure(exit);
}
