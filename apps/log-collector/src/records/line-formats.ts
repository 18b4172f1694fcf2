import { formatTime, parseTime } from '@orrery/runtime';
import { fieldsOf, type LogRecord } from './log-record.ts';

/** One line of a log file. */
export interface Line {
  /** In UTC; `undefined` where the line has none. */
  readonly time: string | undefined;
  readonly stream: LogRecord['stream'];
  readonly text: string;
  /** The text continues in the next line of the stream. */
  readonly isPartial: boolean;
  /** In a file that several services share, the instance that wrote it. */
  readonly service?: string | undefined;
  /** Where the format has parsed the text already. */
  readonly fields?: LogRecord['fields'];
}

/** CRI's format or Docker's json-file format. Any other line is kept as it is. */
export function parseContainerLine(line: string): Line {
  const parsed = line[0] === '{' ? parseDockerLine(line) : parseCriLine(line);
  return parsed ?? { time: undefined, stream: 'stdout', text: line, isPartial: false };
}

/** A JSON object from our logger, or plain text such as a crash report. */
export function parseServiceLine(text: string): Line {
  const fields = fieldsOf(text);
  const service = typeof fields?.unit === 'string' ? fields.unit : undefined;
  return { time: utcTime(fields?.time), stream: 'stderr', text, isPartial: false, service, fields };
}

/** `<time> <stream> <P|F>[:more tags] <text>` */
function parseCriLine(line: string): Line | undefined {
  const timeEnd = line.indexOf(' ');
  const stream = line.startsWith(' stdout ', timeEnd) ? 'stdout' : line.startsWith(' stderr ', timeEnd) && 'stderr';
  const time = stream && utcTime(line.slice(0, timeEnd));
  if (!stream || !time) return undefined;
  const tags = timeEnd + ' stdout '.length;
  const tagsEnd = line.indexOf(' ', tags);
  return { time, stream, text: tagsEnd < 0 ? '' : line.slice(tagsEnd + 1), isPartial: line[tags] === 'P' };
}

function parseDockerLine(line: string): Line | undefined {
  const { log, stream, time } = fieldsOf(line) ?? {};
  if (typeof log !== 'string' || (stream !== 'stdout' && stream !== 'stderr')) return undefined;
  const isPartial = !log.endsWith('\n');
  return { time: utcTime(time), stream, text: isPartial ? log : log.slice(0, -1), isPartial };
}

const rfc3339 = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/;
/** The last conversion: most lines share their second with the line before. */
let last = { local: '', zone: '', utc: '-' };

/** containerd and CRI-O write local time. */
function utcTime(text: unknown): string | undefined {
  if (typeof text !== 'string') return undefined;
  // The usual case allocates nothing.
  if (text.endsWith('Z') && text.startsWith(last.utc) && rfc3339.test(text)) return text;
  const match = rfc3339.exec(text);
  if (!match) return undefined;
  const [, local = '', fraction = '', zone = ''] = match;
  if (local !== last.local || zone !== last.zone) {
    const at = parseTime(local + zone) ?? -1;
    // Destinations store nanoseconds since 1970 in 63 bits.
    if (!(at >= 0 && at < 9e12)) return undefined;
    last = { local, zone, utc: formatTime(at).slice(0, -1) };
  }
  return `${last.utc}${fraction}Z`;
}
