import { styleText } from 'node:util';
import { plain, plainLines } from '@orrery/runtime';
import { areAllMessagesJson, messageLine } from './message-line.driver.ts';
import type { Terminal } from './terminal.ts';

/** Describes the terminal of the command that has forwarded this one into a container. */
const terminalVariable = 'ORRERY_TERMINAL';

const abilities: { hasColours: boolean; isInteractive: boolean; columns?: number } = JSON.parse(
  process.env[terminalVariable] ?? 'null',
) ?? {
  hasColours: process.stdout.isTTY && !process.env.NO_COLOR && process.env.TERM !== 'dumb',
  isInteractive: process.stderr.isTTY === true && process.env.TERM !== 'dumb',
};
delete process.env[terminalVariable];

/** The environment with which a command elsewhere writes for this terminal. */
export function terminalAbilities(): Record<string, string> {
  return { [terminalVariable]: JSON.stringify({ ...abilities, columns: process.stderr.columns }) };
}

/** For a command that only prints, and never ends by itself. */
export function exitWithReader(): void {
  process.stdout.on('error', () => process.exit());
}

/** Standard output and standard error of this process. */
export function systemTerminal(json: boolean): Terminal {
  const { stdout, stderr } = process;
  const { hasColours, isInteractive, columns } = abilities;
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    // A reader such as `head` has seen enough. The command still has to finish, clean up, and give its exit code.
    if (error.code === 'EPIPE') return;
    stderr.write(`${messageLine(`cannot write to standard output: ${error.message}`)}\n`);
    process.exit(1);
  });
  // With `2>&1`, that reader has this too. No other error has a place to be reported.
  stderr.on('error', () => undefined);
  let shown = '';
  const progress = (text: string): void => {
    const line = () => `\r\u001b[K${plain(text).slice(0, (columns || stderr.columns || 80) - 1)}`;
    if (isInteractive && text !== shown)
      stderr.write(areAllMessagesJson ? `${messageLine(text, 'progress')}\n` : line());
    shown = text;
  };
  const write = (stream: NodeJS.WriteStream, text: string): void => {
    progress('');
    stream.write(`${text}\n`);
  };
  return {
    isInteractive,
    progress,
    progressLine: (text) => write(stderr, json ? plain(text) : messageLine(plain(text))),
    paint: (style, text) => (style && hasColours ? styleText(style, text, { validateStream: false }) : text),
    result: (value, ...lines) => {
      for (const line of json ? [plain(JSON.stringify(value))] : lines) write(stdout, line);
    },
    print: (text) => write(stdout, text),
    note: (text) => write(json ? stderr : stdout, areAllMessagesJson ? messageLine(text, 'note') : plainLines(text)),
    warn: (text) => write(stderr, messageLine(plain(text))),
  };
}
