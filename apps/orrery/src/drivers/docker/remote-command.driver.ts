import { StringDecoder } from 'node:string_decoder';
import { UsageError } from '@orrery/cluster/basics';
import { tryParseJson } from '@orrery/runtime';
import { decodeFrames } from '../../channels/container-link/frames.driver.ts';
import { CaughtSignals, type Exit } from '../../terminal/foreground.driver.ts';
import { jsonMessagesVariable, type MessageKind } from '../../terminal/message-line.driver.ts';
import { terminalAbilities } from '../../terminal/system-terminal.driver.ts';
import { CommandError, type Terminal } from '../../terminal/terminal.ts';
import { connectionLost, type Link } from './link.driver.ts';
import type { FileNames } from './remote-arguments.ts';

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

/** Resolves with the error, if nobody reads it. */
export function writeOut(descriptor: 1 | 2, data: Buffer): Promise<Error | null | undefined> {
  const stream = descriptor === 1 ? process.stdout : process.stderr;
  return new Promise((resolve) => stream.write(data, resolve));
}

/** The same for a step of one of this host's commands. Resolves with the result of `--json`, and reports the rest on `terminal`. */
export async function remoteResult<T>(
  link: Link,
  args: readonly string[],
  terminal: Terminal,
  { names, ...io }: Omit<RemoteIo, 'write'> & { readonly names?: FileNames } = {},
): Promise<T> {
  const report = new RemoteReport(terminal, (text) => names?.translateMessage(text) ?? text);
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

/** Repeats on this terminal what a command in the container writes to its standard error as JSON lines. */
class RemoteReport {
  private readonly decoder = new StringDecoder();
  private rest = '';
  private error: string | undefined;

  constructor(
    private readonly terminal: Terminal,
    private readonly translate: (text: string) => string,
  ) {}

  add(data: Buffer): void {
    const lines = (this.rest + this.decoder.write(data)).split('\n');
    this.rest = lines.pop() ?? '';
    for (const { kind, message } of lines.map(messageOf)) {
      if (kind === 'error') this.error = this.translate(message);
      else this.terminal[kind](this.translate(message));
    }
  }

  failure(exit: Exit): Error {
    const how = typeof exit === 'number' ? `exited with ${exit}` : `was terminated by ${exit}`;
    const message = this.error ?? `the command in the cluster's container ${how}`;
    return exit === 2 ? new UsageError(message) : new CommandError(message);
  }
}

/** Node's own output, such as a crash, is a warning. */
function messageOf(line: string): { kind: MessageKind; message: string } {
  const { kind, message } = Object(tryParseJson(line));
  if (/^(error|warn|note|progress)$/.test(kind) && typeof message === 'string') return { kind, message };
  return { kind: 'warn', message: line };
}
