import { styleText } from 'node:util';
import { plain, plainLines } from '@orrery/runtime';
import { messageLine } from './message-line.driver.ts';
import type { Terminal } from './terminal.ts';

/** Standard output and standard error of this process. */
export function systemTerminal(json: boolean): Terminal {
  const { stdout, stderr, env } = process;
  const hasColours = stdout.isTTY && !env.NO_COLOR && env.TERM !== 'dumb';
  const isInteractive = stderr.isTTY === true && env.TERM !== 'dumb';
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    // A reader such as `head` has seen enough.
    if (error.code === 'EPIPE') process.exit(0);
    throw error;
  });
  let shown = '';
  const progress = (text: string): void => {
    if (isInteractive && text !== shown) stderr.write(`\r\u001b[K${plain(text).slice(0, (stderr.columns || 80) - 1)}`);
    shown = text;
  };
  const write = (stream: NodeJS.WriteStream, text: string): void => {
    progress('');
    stream.write(`${text}\n`);
  };
  return {
    isInteractive,
    progress,
    paint: (style, text) => (style && hasColours ? styleText(style, text, { validateStream: false }) : text),
    result: (value, ...lines) => {
      for (const line of json ? [plain(JSON.stringify(value))] : lines) write(stdout, line);
    },
    print: (text) => write(stdout, text),
    note: (text) => write(json ? stderr : stdout, plainLines(text)),
    warn: (text) => write(stderr, messageLine(plain(text))),
  };
}
