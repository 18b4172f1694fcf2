import { Duplex } from 'node:stream';
import zlib from 'node:zlib';

export * from 'node:zlib';

/** Before Node 22.15 a library unpacks Zstandard. */
export const createZstdDecompress = () => zlib.createZstdDecompress?.() ?? Duplex.from(unpack);

async function* unpack(pieces) {
  const { Decompress } = await import('fzstd');
  const unpacked = [];
  const decompressor = new Decompress((bytes) => unpacked.push(Buffer.from(bytes)));
  for await (const piece of pieces) {
    decompressor.push(piece);
    yield* unpacked.splice(0);
  }
  decompressor.push(new Uint8Array(), true);
  yield* unpacked;
}
