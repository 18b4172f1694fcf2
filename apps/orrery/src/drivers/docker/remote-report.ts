import { StringDecoder } from 'node:string_decoder';
import { UsageError } from '@orrery/cluster/basics';
import type { Exit } from '../../terminal/foreground.driver.ts';
import type { MessageKind } from '../../terminal/message-line.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** A command in the container has failed, for the reason that it gave. */
export class RemoteCommandError extends Error {
  override readonly name = 'RemoteCommandError';
}

/** Repeats on this terminal what a command in the container writes to its standard error as JSON lines. */
export class RemoteReport {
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
    return exit === 2 ? new UsageError(message) : new RemoteCommandError(message);
  }
}

/** Node's own output, such as a crash, is a warning. */
function messageOf(line: string): { kind: MessageKind; message: string } {
  try {
    const { kind, message } = JSON.parse(line);
    if (/^(error|warn|note|progress)$/.test(kind) && typeof message === 'string') return { kind, message };
  } catch {
    // It is not JSON.
  }
  return { kind: 'warn', message: line };
}
