import { basename } from 'node:path/posix';
import { tryParseJson } from '@orrery/runtime';
import type { LogLineParser } from './log-line.ts';

/**
 * Parses the log file of Orrery's services, and takes only the lines of `unit`. A line is a JSON object, with the field `unit` where services share the
 * file, or plain text such as a crash report, which gets the time of the line before it.
 */
export function serviceLogParser(file: string, unit: string): LogLineParser {
  const owner = basename(file, '.log');
  let time = '1970-01-01T00:00:00Z';
  return (text) => {
    const fields = fieldsOf(Buffer.from(text).toString('utf8'));
    if ((fields.unit ?? owner) !== unit) return undefined;
    if (typeof fields.time === 'string') time = fields.time;
    return { time, stream: 'stderr', partial: false, text };
  };
}

function fieldsOf(line: string): { readonly unit?: unknown; readonly time?: unknown } {
  return Object(tryParseJson(line));
}
