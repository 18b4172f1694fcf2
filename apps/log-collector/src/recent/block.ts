import { sortableTime } from '@orrery/log-search';
import { tryParseJson } from '@orrery/runtime';
import type { LogRecord, LogSource } from '../records/log-record.ts';

/** A longer message is cut, which also bounds the time of one regex match. */
export const messageLengthMax = 16 * 1024;
/** Of the messages in one block; it may be exceeded by one. */
const blockLengthMax = 32 * 1024;
const entryOverhead = 64;

const [tab, newline] = [9, 10];
const epoch = '1970-01-01T00:00:00.000000000Z';

export type Entry = readonly [time: string, isStderr: 0 | 1, message: string, id: string];

/** Consecutive lines of one source. It is stored as `HEADER \t ENTRIES \n`, both JSON, so that a search skips it unparsed. */
export interface Block {
  readonly source: LogSource;
  /** The earliest and the latest time of its entries. */
  readonly first: string;
  readonly last: string;
  /** Where it starts in the store. */
  readonly position: number;
  /** Empty where they are damaged. */
  entries(): readonly Entry[];
}

/** Each result ends with a line break. */
export function* encodeBlocks(records: readonly LogRecord[]): Generator<Buffer> {
  let [entries, length] = [[] as Entry[], 0];
  let [given, time] = ['', epoch];
  for (const [at, record] of records.entries()) {
    if (record.time !== given) {
      given = record.time;
      time = given.length === epoch.length && given.endsWith('Z') ? given : (sortableTime(given) ?? time);
    }
    const message = cut(record.message);
    entries.push([withRank(time, record.rank), record.stream === 'stderr' ? 1 : 0, message, record.id]);
    length += message.length + entryOverhead;
    if (length < blockLengthMax && records[at + 1]?.source === record.source) continue;
    yield encodeBlock(record.source, entries);
    [entries, length] = [[], 0];
  }
}

/** Lines with one timestamp get consecutive nanoseconds, so that a time can separate any two pages of a result. */
function withRank(time: string, rank = 0): string {
  if (rank === 0) return time;
  const nanos = Math.min(Number(time.slice(20, 29)) + rank, 999_999_999);
  return `${time.slice(0, 20)}${String(nanos).padStart(9, '0')}Z`;
}

function cut(message: string): string {
  if (message.length <= messageLengthMax) return message;
  return `${message.slice(0, messageLengthMax).replace(/[\ud800-\udbff]$/, '')}…`;
}

function encodeBlock(source: LogSource, entries: readonly Entry[]): Buffer {
  let [first, last] = ['~', ''];
  for (const [time] of entries) {
    if (time < first) first = time;
    if (time > last) last = time;
  }
  return Buffer.from(`${JSON.stringify({ source, first, last })}\t${JSON.stringify(entries)}\n`);
}

/** Leaves out a torn or damaged block. `position` is that of `data` in the store. */
export function decodeBlocks(data: Uint8Array, position = 0): Block[] {
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
  const blocks: Block[] = [];
  for (let start = 0, end = bytes.indexOf(newline); end >= 0; start = end + 1, end = bytes.indexOf(newline, start)) {
    const line = bytes.subarray(start, end);
    const split = line.indexOf(tab);
    const header = tryParseJson(line.subarray(0, Math.max(0, split)).toString());
    if (!isHeader(header)) continue;
    const entries = () => {
      const all = tryParseJson(line.subarray(split + 1).toString());
      return Array.isArray(all) ? all.filter(isEntry) : [];
    };
    blocks.push({ ...header, position: position + start, entries });
  }
  return blocks;
}

function isHeader(value: unknown): value is Omit<Block, 'entries' | 'position'> {
  const { source, first, last } = (value ?? {}) as Partial<Block>;
  const texts = [first, last, source?.namespace, source?.pod, source?.podUid, source?.container];
  return texts.every((text) => typeof text === 'string') && Number.isInteger(source?.restartCount) && !!source?.labels;
}

function isEntry(value: unknown): value is Entry {
  return Array.isArray(value) && typeof value[0] === 'string' && typeof value[2] === 'string';
}
