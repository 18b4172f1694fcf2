import { ByteReader } from './byte-reader.ts';
import {
  checked,
  oldGnuExtension,
  oldGnuMap,
  oldGnuParts,
  partsMax,
  readLeadingMap,
  type SparseMap,
  sparseMap,
} from './sparse.ts';

/** One member of a tar archive. `content` has to be read or left before the next entry is asked for. */
export interface TarEntry {
  readonly path: string;
  readonly type: 'file' | 'directory' | 'symlink' | 'hardlink' | 'characterDevice' | 'blockDevice' | 'fifo';
  /** Of the file; a sparse one has less content. */
  readonly size: number;
  /** Of the content in the archive, in bytes. */
  readonly offset: number;
  /** Where the pieces of the content belong, for a file with holes. */
  readonly sparse: SparseMap | undefined;
  /** Extended attributes by their whole names, such as `security.capability`. */
  readonly attributes: ReadonlyMap<string, Uint8Array>;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** Seconds since the epoch. */
  readonly mtime: number;
  /** The same with its fraction, as a pax record has it. */
  readonly exactMtime: string;
  readonly linkTarget: string;
  readonly deviceMajor: number;
  readonly deviceMinor: number;
  readonly content: AsyncIterable<Uint8Array>;
}

/** The bytes are not a tar archive. */
export class TarFormatError extends Error {
  override readonly name = 'TarFormatError';
}

const blockBytes = 512;
/** Extended headers hold names; a longer one is an attack. */
const headerBytesMax = 1024 * 1024;

/** Of all extended headers before one member. */
const extendedBytesMax = 64 * headerBytesMax;

const types: Record<string, TarEntry['type']> = {
  '0': 'file',
  '\0': 'file',
  '7': 'file',
  S: 'file',
  '1': 'hardlink',
  '2': 'symlink',
  '3': 'characterDevice',
  '4': 'blockDevice',
  '5': 'directory',
  '6': 'fifo',
};

const attributePrefix = 'SCHILY.xattr.';

/** What extended headers say about the member that follows them. */
interface Extended {
  readonly texts: Map<string, string>;
  readonly attributes: Map<string, Uint8Array>;
  bytes: number;
}

const nothingExtended = (): Extended => ({ texts: new Map(), attributes: new Map(), bytes: 0 });

interface TarOptions {
  /** The archive may end right after a member's content, as Go's archive/tar allows. */
  readonly mayLackPadding?: boolean;
  /** Of names. `latin1` keeps each byte, also of names that are not UTF-8. */
  readonly encoding?: 'utf8' | 'latin1';
}

/**
 * The members of a tar archive in order: POSIX (ustar, pax), GNU's long names and sparse files. Ends `source` when it ends or is left.
 */
export async function* readTar(
  source: AsyncIterable<Uint8Array>,
  { mayLackPadding = false, encoding = 'utf8' }: TarOptions = {},
): AsyncGenerator<TarEntry> {
  const input = new ByteReader(source);
  try {
    yield* entriesOf(input, mayLackPadding, encoding);
  } finally {
    await input.close();
  }
}

async function* entriesOf(
  input: ByteReader,
  mayLackPadding: boolean,
  encoding: BufferEncoding,
): AsyncGenerator<TarEntry> {
  let extended = nothingExtended();
  for (;;) {
    const header = await input.take(blockBytes);
    if (header.length === 0) return;
    if (header.length < blockBytes) throw new TarFormatError('the archive is cut off within a header');
    if (header.every((byte) => byte === 0)) continue;
    verifyChecksum(header);
    const flag = String.fromCharCode(header[156] ?? 0);
    const size = extended.texts.has('size') ? Number(extended.texts.get('size')) : readNumber(header, 124, 12);
    if (flag === 'x' || flag === 'g' || flag === 'L' || flag === 'K') {
      extended.bytes += size;
      if (size > headerBytesMax || extended.bytes > extendedBytesMax)
        throw new TarFormatError('an extended header is too large');
      const body = await input.take(size);
      await input.skip(padding(size));
      if (flag === 'x') readPax(body, extended, encoding);
      if (flag === 'L') extended.texts.set('path', readText(body, 0, body.length, encoding));
      if (flag === 'K') extended.texts.set('linkpath', readText(body, 0, body.length, encoding));
      continue;
    }
    const type = types[flag];
    const { map: sparse, bytes } = await readSparseMap(input, flag, header, extended.texts);
    const content = input.portion(size - bytes);
    const { attributes } = extended;
    if (type)
      yield {
        ...readEntry(header, extended.texts, encoding),
        type,
        size: sparse?.size ?? size,
        offset: input.position,
        sparse,
        attributes,
        content,
      };
    await content.skipRest();
    await (mayLackPadding ? input.take(padding(size)) : input.skip(padding(size)));
    extended = nothingExtended();
  }
}

function readEntry(
  header: Uint8Array,
  extended: ReadonlyMap<string, string>,
  encoding: BufferEncoding,
): Omit<TarEntry, 'type' | 'size' | 'offset' | 'sparse' | 'attributes' | 'content'> {
  const prefix =
    readText(header, 257, 6).startsWith('ustar') && header[263] === 0x30 ? readText(header, 345, 155, encoding) : '';
  const name = readText(header, 0, 100, encoding);
  const number = (key: string, offset: number, length: number) =>
    extended.has(key) ? Math.floor(Number(extended.get(key))) : readNumber(header, offset, length);
  return {
    path: extended.get('GNU.sparse.name') ?? extended.get('path') ?? (prefix ? `${prefix}/${name}` : name),
    mode: readNumber(header, 100, 8) & 0o7777,
    uid: number('uid', 108, 8),
    gid: number('gid', 116, 8),
    mtime: number('mtime', 136, 12),
    exactMtime: extended.get('mtime') ?? String(readNumber(header, 136, 12)),
    linkTarget: extended.get('linkpath') ?? readText(header, 157, 100, encoding),
    deviceMajor: readNumber(header, 329, 8),
    deviceMinor: readNumber(header, 337, 8),
  };
}

/** The map of a sparse member in any of GNU tar's four formats, and how many bytes of the content it took. */
async function readSparseMap(
  input: ByteReader,
  flag: string,
  header: Uint8Array,
  extended: ReadonlyMap<string, string>,
): Promise<{ readonly map: SparseMap | undefined; readonly bytes: number }> {
  if (flag === 'S') {
    const parts = oldGnuParts(header, oldGnuMap, readNumber);
    for (let more = header[oldGnuMap.extendedAt] !== 0; more;) {
      const block = await input.take(blockBytes);
      parts.push(...oldGnuParts(block, oldGnuExtension, readNumber));
      more = (block[oldGnuExtension.extendedAt] ?? 0) !== 0;
      if (parts.length > partsMax) throw new TarFormatError('a sparse file has too many parts');
    }
    return { map: checked({ parts, size: readNumber(header, oldGnuMap.sizeAt, 12) }), bytes: 0 };
  }
  const size = Number(extended.get('GNU.sparse.realsize') ?? extended.get('GNU.sparse.size'));
  if (extended.get('GNU.sparse.major') === '1') {
    const { numbers, bytes } = await readLeadingMap((length) => input.take(length));
    return { map: sparseMap(numbers, size), bytes };
  }
  const listed = extended.get('GNU.sparse.map');
  return { map: listed === undefined ? undefined : sparseMap(listed.split(',').map(Number), size), bytes: 0 };
}

function readPax(body: Uint8Array, { texts, attributes }: Extended, encoding: BufferEncoding): void {
  for (let at = 0; at < body.length;) {
    const space = body.indexOf(0x20, at);
    const length = Number(readText(body, at, space - at));
    if (space < 0 || !(length > 0)) throw new TarFormatError('a pax record has no length');
    const record = Buffer.from(body.subarray(space + 1, at + length - 1));
    const equals = record.indexOf('=');
    const key = record.toString(encoding, 0, equals);
    const value = record.subarray(equals + 1);
    if (key.startsWith(attributePrefix)) attributes.set(key.slice(attributePrefix.length), value);
    else if (key === 'GNU.sparse.offset' || key === 'GNU.sparse.numbytes')
      // The oldest of the pax formats has a record for each number.
      texts.set('GNU.sparse.map', [texts.get('GNU.sparse.map'), value].filter(Boolean).join());
    else texts.set(key, value.toString(encoding));
    at += length;
  }
}

function verifyChecksum(header: Uint8Array): void {
  let sum = 0;
  for (let at = 0; at < blockBytes; at++) sum += at >= 148 && at < 156 ? 0x20 : (header[at] ?? 0);
  if (sum !== readNumber(header, 148, 8)) throw new TarFormatError('a header has a wrong checksum');
}

/** Octal text, or GNU's binary form for what is too large. */
function readNumber(header: Uint8Array, offset: number, length: number): number {
  if (((header[offset] ?? 0) & 0x80) === 0) return Number.parseInt(readText(header, offset, length).trim() || '0', 8);
  let value = 0;
  for (let at = offset + 1; at < offset + length; at++) value = value * 256 + (header[at] ?? 0);
  return value;
}

function readText(bytes: Uint8Array, offset: number, length: number, encoding: BufferEncoding = 'utf8'): string {
  const end = bytes.indexOf(0, offset);
  return Buffer.from(bytes.subarray(offset, end < 0 ? offset + length : Math.min(end, offset + length))).toString(
    encoding,
  );
}

function padding(size: number): number {
  return (blockBytes - (size % blockBytes)) % blockBytes;
}
