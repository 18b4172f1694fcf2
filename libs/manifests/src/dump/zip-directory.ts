/** A file in a zip archive. */
export interface ZipEntry {
  readonly path: string;
  readonly size: number;
  readonly isDeflated: boolean;
  /** The range of its stored bytes in the archive. */
  readonly start: number;
  readonly end: number;
}

/** Fewer bytes only at the end of the archive. */
type ReadAt = (position: number, length: number) => Buffer;

/** The end record, its comment and zip64's locator. */
const endBytesMax = 22 + 0xffff + 20;
const inZip64 = 0xffff_ffff;
const damaged = 'the zip archive is damaged or cut off';

/** The entries of the central directory (PKWARE's APPNOTE, 4.3), without symbolic links. */
export function* zipEntries(read: ReadAt, archiveBytes: number): Iterable<ZipEntry> {
  const record = (position: number, length: number, signature: number) => {
    const bytes = read(position, length);
    if (bytes.length < length || bytes.readUInt32LE(0) !== signature) throw new Error(damaged);
    return bytes;
  };
  const tail = read(Math.max(0, archiveBytes - endBytesMax), endBytesMax);
  const end = tail.lastIndexOf('PK\x05\x06', -22, 'latin1');
  if (end < 0) throw new Error(damaged);
  const zip64 = end >= 20 && tail.readUInt32LE(end - 20) === 0x07064b50 && record(wide(tail, end - 12), 56, 0x06064b50);
  let position = zip64 ? wide(zip64, 48) : tail.readUInt32LE(end + 16);
  for (let left = zip64 ? wide(zip64, 32) : tail.readUInt16LE(end + 10); left > 0; left--) {
    const header = record(position, 46, 0x02014b50);
    const nameBytes = header.readUInt16LE(28);
    const variable = read(position + 46, nameBytes + header.readUInt16LE(30));
    position += 46 + variable.length + header.readUInt16LE(32);
    const method = header.readUInt16LE(10);
    if (header.readUInt16LE(8) & 1) throw new Error('the zip archive is encrypted: unpack it first');
    if (method !== 0 && method !== 8) throw new Error(`zip method ${method} is not supported: unpack it first`);
    if (header.readUInt32LE(38) >>> 28 === 0o12) continue;
    const [size = 0, stored = 0, offset = 0] = sizesOf(header, variable.subarray(nameBytes));
    const local = record(offset, 30, 0x04034b50);
    const start = offset + 30 + local.readUInt16LE(26) + local.readUInt16LE(28);
    const path = variable.toString('utf8', 0, nameBytes).replaceAll('\\', '/');
    yield { path, size, isDeflated: method === 8, start, end: start + stored };
  }
}

/** Size, stored size and offset. Those beyond 32 bits are in the extra field 1, in this order. */
function sizesOf(header: Buffer, extra: Buffer): number[] {
  let field = 0;
  while (field + 4 <= extra.length && extra.readUInt16LE(field) !== 1) field += 4 + extra.readUInt16LE(field + 2);
  let taken = 0;
  return [24, 20, 42]
    .map((at) => header.readUInt32LE(at))
    .map((value) => (value === inZip64 ? wide(extra, field + 4 + 8 * taken++) : value));
}

function wide(bytes: Buffer, at: number): number {
  if (at + 8 > bytes.length) throw new Error(damaged);
  return Number(bytes.readBigUInt64LE(at));
}
