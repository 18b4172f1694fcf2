import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type LogLine, logText, readLogLine } from '../../../../apps/orrery/src/launcher/logs/log-line.ts';
import type { Span } from '../checker/history.ts';

const repeatsMax = 4;
const linesMax = 250;
const lineLengthMax = 300;

/** The lines of all services, or of those whose name begins with `prefix`, by time. */
export function logLinesOf(data: string, prefix = ''): (LogLine & { at: number })[] {
  const folder = join(data, 'logs');
  const files = readdirSync(folder).filter((file) => file.startsWith(prefix));
  return files
    .flatMap((file) => {
      let at = 0;
      const texts = readFileSync(join(folder, file), 'utf8').split('\n');
      return texts
        .filter((text) => text !== '')
        .map((text) => {
          const line = readLogLine(text, basename(file, '.log'));
          // A crash report has no time of its own.
          if (line.time !== undefined) at = Date.parse(line.time);
          return { ...line, at };
        });
    })
    .sort((one, other) => one.at - other.at);
}

/** What was logged in the span, with only the first few of each instance's equal messages. */
export function logExcerpt(data: string, { start, end }: Span): string {
  const counts = new Map<string, number>();
  const shown = logLinesOf(data).filter(({ at, unit, message, line = '' }) => {
    if (at < start || at > end) return false;
    // What nats-server says is in `line`.
    const key = `${unit} ${message} ${String(line).replace(/\d+/g, '').slice(0, 60)}`;
    counts.set(key, (counts.get(key) ?? 0) + 1);
    return (counts.get(key) ?? 0) <= repeatsMax;
  });
  return shown
    .slice(0, linesMax)
    .map(({ at: _at, ...line }) => logText(line, (_style, text) => text).slice(0, lineLengthMax))
    .join('\n');
}
