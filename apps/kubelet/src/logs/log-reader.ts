import { basename, dirname } from 'node:path/posix';
import { type Disk, type DiskFile, type Milliseconds, parseTime } from '@orrery/runtime';
import { type LogLine, type LogLineParser, parseLogLine } from './log-line.ts';

export interface LogOptions {
  /** Only the last lines; undefined: all. */
  readonly tailLines?: number;
  /** Ends after so many bytes, also within a line. */
  readonly limitBytes?: number;
  /** Only lines from then on. */
  readonly since?: Milliseconds;
  /** Each line begins with its time. */
  readonly timestamps: boolean;
  readonly follow: boolean;
  readonly stream: 'all' | 'stdout' | 'stderr';
  /** Default: the formats of container logs. */
  readonly parse?: LogLineParser;
}

/** What a reader that follows needs to know of the writer. */
export interface LogWatch {
  /** Resolves when the file may have grown, or after a while. */
  changed(path: string, signal: AbortSignal): Promise<void>;
  /** False when no more lines will come: the container has ended. */
  isLive(): Promise<boolean>;
}

const chunkBytes = 64 * 1024;
/** Enough for the time of the first line. */
const headBytes = 64;
const lineFeed = 0x0a;

/** A container's log as the API serves it. Ends at the log's end; with `follow`, when the container has ended or `signal` aborts. */
export async function* readLog(
  disk: Disk,
  path: string,
  options: LogOptions,
  watch: LogWatch,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  let left = options.limitBytes ?? Number.POSITIVE_INFINITY;
  let carried: Carried = { rest: new Uint8Array(0), isWithinLine: false };
  for await (const chunk of rawLog(disk, path, options, watch, signal)) {
    const { output, ...next } = formatLines(chunk, carried, options);
    carried = next;
    if (output.length === 0) continue;
    yield output.length > left ? output.subarray(0, left) : output;
    left -= output.length;
    if (left <= 0) return;
  }
}

/** The file's bytes. A file that begins otherwise than before, or has shrunk, is a new one: the log was rotated. */
async function* rawLog(
  disk: Disk,
  path: string,
  { tailLines, follow, parse }: LogOptions,
  watch: LogWatch,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  let offset: number | undefined;
  let head: Uint8Array = new Uint8Array(0);
  for (;;) {
    const live = follow && !signal.aborted && (await watch.isLive());
    // Opening would make the folder of a pod that is gone anew.
    if (!live && (await disk.list(dirname(path))).length === 0) return;
    const file = await disk.open(path);
    try {
      offset ??= tailLines === undefined ? 0 : await tailOffset(file, tailLines, parse);
      const start = await file.read(0, headBytes);
      // Until the new file has a line, the runtime may still write to the old one.
      if (start.length > 0 || !live) {
        if (file.size < offset || Buffer.compare(head, start.subarray(0, head.length)) !== 0) {
          yield* restOfRotated(disk, path, offset);
          offset = 0;
        }
        head = start;
        offset = yield* chunksFrom(file, offset);
      } else if (head.length > 0) offset = yield* restOfRotated(disk, path, offset);
    } finally {
      await file.close();
    }
    if (!live) return;
    await watch.changed(path, signal);
  }
}

async function* restOfRotated(disk: Disk, path: string, offset: number): AsyncGenerator<Uint8Array, number> {
  const name = (await disk.list(dirname(path))).findLast(
    (one) => one.startsWith(`${basename(path)}.`) && !one.endsWith('.gz'),
  );
  if (name === undefined) return offset;
  const file = await disk.open(`${dirname(path)}/${name}`);
  try {
    return yield* chunksFrom(file, offset);
  } finally {
    await file.close();
  }
}

/** Returns the offset of the end. */
async function* chunksFrom(file: DiskFile, start: number): AsyncGenerator<Uint8Array, number> {
  for (let offset = start; ;) {
    const chunk = await file.read(offset, chunkBytes);
    if (chunk.length === 0) return offset;
    offset += chunk.length;
    yield chunk;
  }
}

/** What one chunk of the file leaves for the next. */
interface Carried {
  /** What follows the last line feed. */
  readonly rest: Uint8Array;
  /** The last record that was served is partial, so the next gets no timestamp. */
  readonly isWithinLine: boolean;
}

/** The records that end in `chunk`, as they are served. */
function formatLines(chunk: Uint8Array, carried: Carried, options: LogOptions): Carried & { output: Uint8Array } {
  const data = joined(carried.rest, chunk);
  const parts: Uint8Array[] = [];
  let { isWithinLine } = carried;
  let start = 0;
  for (let end = data.indexOf(lineFeed); end >= 0; end = data.indexOf(lineFeed, start)) {
    const line = (options.parse ?? parseLogLine)(data.subarray(start, end));
    start = end + 1;
    if (!line || !isWanted(line, options)) continue;
    if (options.timestamps && !isWithinLine) parts.push(Buffer.from(`${line.time} `, 'latin1'));
    isWithinLine = line.partial;
    parts.push(line.text);
    if (!line.partial) parts.push(Uint8Array.of(lineFeed));
  }
  return { output: Buffer.concat(parts), rest: Uint8Array.from(data.subarray(start)), isWithinLine };
}

function isWanted(line: LogLine, { stream, since }: LogOptions): boolean {
  if (stream !== 'all' && stream !== line.stream) return false;
  if (since === undefined) return true;
  return (parseTime(line.time) ?? 0) >= since;
}

/** Where the last `lines` lines of the file begin. With `parse`, only lines that it accepts count. */
async function tailOffset(file: DiskFile, lines: number, parse: LogLineParser | undefined): Promise<number> {
  if (lines <= 0) return file.size;
  let found = 0;
  let rest: Uint8Array = new Uint8Array(0);
  for (let end = file.size; end > 0;) {
    const start = Math.max(0, end - chunkBytes);
    const chunk = await file.read(start, end - start);
    const data = parse ? joined(chunk, rest) : chunk;
    let lineEnd = data.length;
    for (let i = chunk.length - 1; i >= 0; i--) {
      if (chunk[i] !== lineFeed || start + i === file.size - 1) continue;
      if ((!parse || parse(data.subarray(i + 1, lineEnd))) && ++found === lines) return start + i + 1;
      lineEnd = i;
    }
    rest = data.subarray(0, lineEnd);
    end = start;
  }
  return 0;
}

function joined(a: Uint8Array, b: Uint8Array): Uint8Array {
  return a.length === 0 ? b : Buffer.concat([a, b]);
}
