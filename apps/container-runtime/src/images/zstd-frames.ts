import { ByteReader, CutOffError } from '@orrery/runtime/tar';

/** The bytes are not what RFC 8878 describes. */
export class ZstdFormatError extends Error {
  override readonly name = 'ZstdFormatError';
}

const frameMagic = 0xfd2fb528;
/** 16 numbers from here on begin frames that carry notes for others. */
const skippableMagic = 0x184d2a50;
const blockKinds = { repeated: 1, reserved: 3 } as const;

/**
 * The same bytes in pieces that never reach from one frame into the next: a compressed file may have many, and images that can be fetched in
 * parts have one for each file. Frames without data are left out.
 */
export async function* zstdFrameParts(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const input = new ByteReader(source);
  for (;;) {
    const magic = Buffer.from(await input.take(4));
    if (magic.length === 0) return;
    if (magic.length < 4) throw new CutOffError();
    const number = magic.readUInt32LE(0);
    if ((number & 0xfffffff0) >>> 0 === skippableMagic) await input.skip((await exactly(input, 4)).readUInt32LE(0));
    else if (number === frameMagic) yield* frame(input, magic);
    else throw new ZstdFormatError('a zstd frame begins with something else');
  }
}

async function* frame(input: ByteReader, magic: Uint8Array): AsyncGenerator<Uint8Array> {
  const descriptor = await exactly(input, 1);
  const flags = descriptor.readUInt8(0);
  yield Buffer.concat([magic, descriptor, await exactly(input, headerRest(flags))]);
  for (let isLast = false; !isLast;) {
    const header = await exactly(input, 3);
    const value = header.readUIntLE(0, 3);
    isLast = (value & 1) === 1;
    const kind = (value >> 1) & 3;
    if (kind === blockKinds.reserved) throw new ZstdFormatError('a zstd block is of no known kind');
    const content = await exactly(input, kind === blockKinds.repeated ? 1 : value >> 3);
    const hasChecksum = (flags & 4) !== 0;
    yield Buffer.concat([header, content, await exactly(input, isLast && hasChecksum ? 4 : 0)]);
  }
}

/** Bytes of a frame's header behind its descriptor: window, dictionary, content size. */
function headerRest(flags: number): number {
  const isSingleSegment = (flags & 0x20) !== 0;
  const contentSize = [isSingleSegment ? 1 : 0, 2, 4, 8][flags >> 6] ?? 0;
  const dictionary = [0, 1, 2, 4][flags & 3] ?? 0;
  return (isSingleSegment ? 0 : 1) + dictionary + contentSize;
}

async function exactly(input: ByteReader, length: number): Promise<Buffer> {
  const bytes = Buffer.from(await input.take(length));
  if (bytes.length < length) throw new CutOffError();
  return bytes;
}
