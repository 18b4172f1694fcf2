import { tryParseJson } from '@orrery/runtime';

/** One line of a CRI log: `<RFC3339Nano> <stdout|stderr> <F|P> <text>`. `P`: the text goes on in the next line of the stream. */
export interface LogLine {
  /** As written, with nanoseconds. */
  readonly time: string;
  readonly stream: 'stdout' | 'stderr';
  readonly partial: boolean;
  /** Without line feed. */
  readonly text: Uint8Array;
}

/** Returns undefined for a line that is not part of the log. */
export type LogLineParser = (line: Uint8Array) => LogLine | undefined;

const space = 0x20;
const openingBrace = 0x7b;

/** Reads the CRI format, and that of Docker's `json-file` driver. Undefined for what is no log line. */
export function parseLogLine(line: Uint8Array): LogLine | undefined {
  return line[0] === openingBrace ? parseDockerLine(line) : parseCriLine(line);
}

/** `{"log":"text\n","stream":"stdout","time":"<RFC3339Nano>"}`. Without its line feed, the text goes on in the next line. */
function parseDockerLine(line: Uint8Array): LogLine | undefined {
  const { log, stream, time } = Object(tryParseJson(Buffer.from(line).toString('utf8')));
  if (typeof log !== 'string' || typeof time !== 'string' || (stream !== 'stdout' && stream !== 'stderr'))
    return undefined;
  const partial = !log.endsWith('\n');
  return { time, stream, partial, text: Buffer.from(partial ? log : log.slice(0, -1), 'utf8') };
}

function parseCriLine(line: Uint8Array): LogLine | undefined {
  const first = line.indexOf(space);
  const second = first < 0 ? -1 : line.indexOf(space, first + 1);
  const third = second < 0 ? -1 : line.indexOf(space, second + 1);
  if (second < 0) return undefined;
  const end = third < 0 ? line.length : third;
  const stream = Buffer.from(line.subarray(first + 1, second)).toString('latin1');
  if (stream !== 'stdout' && stream !== 'stderr') return undefined;
  const tags = Buffer.from(line.subarray(second + 1, end)).toString('latin1');
  return {
    time: Buffer.from(line.subarray(0, first)).toString('latin1'),
    stream,
    partial: tags.split(':')[0] === 'P',
    text: third < 0 ? new Uint8Array(0) : line.subarray(third + 1),
  };
}
