import type { SparseMap } from './sparse.ts';
import { type TarEntry, TarFormatError } from './tar-reader.ts';
import { header, padded, padding } from './tar-writer.ts';

const blockBytes = 512;
/** What the size field of a header holds. */
const plainSizeMax = 8 ** 11 - 1;
const idMax = 2 ** 32 - 2;

const typeFlags = {
  file: '0',
  hardlink: '1',
  symlink: '2',
  characterDevice: '3',
  blockDevice: '4',
  directory: '5',
  fifo: '6',
} satisfies Record<TarEntry['type'], string>;

/**
 * Writes entries that were read as `latin1` in one fixed form, so that GNU tar sees exactly the members that our reader saw, however their source had
 * encoded them. Devices get the number 0:0. Throws `TarFormatError`.
 */
export async function* paxArchive(entries: AsyncIterable<TarEntry>): AsyncGenerator<Uint8Array> {
  for await (const entry of entries) {
    const { type, sparse, content } = entry;
    const map = type === 'file' && sparse ? leadingMap(sparse) : undefined;
    const dataBytes = type === 'file' ? (sparse?.parts.reduce((sum, { length }) => sum + length, 0) ?? entry.size) : 0;
    const size = wholeNumber(dataBytes + (map?.length ?? 0));
    const records = recordsOf(entry, size, map !== undefined);
    yield Buffer.concat([
      header('PaxHeader', 'x', records.length, 0o644, ''),
      ...padded(records),
      header('member', typeFlags[type], size > plainSizeMax ? 0 : size, entry.mode & 0o7777, ''),
      ...(map ? [map] : []),
    ]);
    if (type !== 'file') continue;
    let left = dataBytes;
    for await (const chunk of content) {
      left -= chunk.length;
      if (left < 0) break;
      yield chunk;
    }
    if (left !== 0) throw new TarFormatError('the content of a member does not match its size');
    if (size % blockBytes !== 0) yield padding(size);
  }
  yield new Uint8Array(2 * blockBytes);
}

function recordsOf(entry: TarEntry, size: number, isSparse: boolean): Buffer {
  const { path, linkTarget, exactMtime, type } = entry;
  if (`${path}${linkTarget}${[...entry.attributes.keys()]}`.includes('\0'))
    throw new TarFormatError('a name has a NUL byte');
  if (!/^-?\d{1,18}(\.\d{1,9})?$/.test(exactMtime)) throw new TarFormatError('a member has an invalid time');
  const fields = {
    ...(isSparse
      ? {
          'GNU.sparse.major': 1,
          'GNU.sparse.minor': 0,
          'GNU.sparse.name': path,
          'GNU.sparse.realsize': wholeNumber(entry.size),
        }
      : { path }),
    ...((type === 'symlink' || type === 'hardlink') && { linkpath: linkTarget }),
    ...(size > plainSizeMax && { size }),
    uid: wholeNumber(entry.uid, idMax),
    gid: wholeNumber(entry.gid, idMax),
    mtime: exactMtime,
  };
  const attributes = [...entry.attributes].map(([name, value]) => [
    `SCHILY.xattr.${name}`,
    Buffer.from(value).toString('latin1'),
  ]);
  return Buffer.from(
    [...Object.entries(fields), ...attributes].map(([key, value]) => record(`${key}=${value}`)).join(''),
    'latin1',
  );
}

/** A record begins with its length, which counts its own digits. */
function record(text: string): string {
  const rest = text.length + 2;
  return `${rest + String(rest + String(rest).length).length} ${text}\n`;
}

/** GNU tar reads whole blocks for each part, so only the last one with data may end within a block. */
function leadingMap({ parts }: SparseMap): Buffer {
  const filled = parts.filter(({ length }) => length > 0);
  if (filled.slice(0, -1).some(({ length }) => length % blockBytes !== 0))
    throw new TarFormatError('a part of a sparse file ends within a block');
  const numbers = parts.flatMap(({ offset, length }) => [wholeNumber(offset), wholeNumber(length)]);
  return Buffer.concat(padded(Buffer.from(`${[parts.length, ...numbers].join('\n')}\n`)));
}

function wholeNumber(value: number, max = Number.MAX_SAFE_INTEGER): number {
  if (Number.isInteger(value) && value >= 0 && value <= max) return value;
  throw new TarFormatError('a member has an invalid size or owner');
}
