import { open } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { constants, createGunzip, createZstdDecompress } from 'node:zlib';
import { ByteReader } from '@orrery/runtime/tar';

/** containerd takes windows of up to 512 MiB. */
const zstdOptions = { rejectGarbageAfterEnd: true, params: { [constants.ZSTD_d_windowLogMax]: 29 } };

/** A file's content from `offset` on, unpacked where its first bytes say that it is compressed (gzip, zstd). The file is closed however the reading ends. */
export async function* uncompressed(path: string, offset = 0): AsyncGenerator<Uint8Array> {
  await using file = await open(path);
  const compression = compressionOf((await file.read(Buffer.alloc(4), 0, 4, 0)).buffer);
  const source = file.createReadStream({ start: compression ? 0 : offset });
  yield* compression ? after(offset, unpacked(source, compression)) : source;
}

/** The same for content that can be read only once, such as a pipe's. */
export async function* uncompressedStream(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const input = new ByteReader(chunks);
  try {
    const start = Buffer.from(await input.take(4));
    async function* whole(): AsyncGenerator<Uint8Array> {
      for (let chunk: Uint8Array = start; chunk.length > 0; chunk = await input.next(Infinity)) yield chunk;
    }
    const compression = compressionOf(Buffer.concat([start], 4));
    yield* compression ? unpacked(Readable.from(whole()), compression) : whole();
  } finally {
    await input.close();
  }
}

/** `size` bytes of the same. Only a compressed file has to be read from its start. */
export async function* uncompressedExtent(path: string, offset: number, size: number): AsyncGenerator<Uint8Array> {
  const input = new ByteReader(uncompressed(path, offset));
  try {
    yield* input.portion(size);
  } finally {
    await input.close();
  }
}

function compressionOf(start: Buffer): 'gzip' | 'zstd' | undefined {
  if (start[0] === 0x1f && start[1] === 0x8b) return 'gzip';
  const magic = start.readUInt32LE(0);
  const isSkippableFrame = magic >>> 4 === 0x184d2a5;
  return magic === 0xfd2fb528 || isSkippableFrame ? 'zstd' : undefined;
}

async function* unpacked(source: Readable, compression: 'gzip' | 'zstd'): AsyncGenerator<Uint8Array> {
  const unpacker = compression === 'gzip' ? createGunzip() : createZstdDecompress(zstdOptions);
  source.on('error', (error) => unpacker.destroy(error));
  try {
    yield* source.pipe(unpacker);
  } finally {
    source.destroy();
  }
}

async function* after(offset: number, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let left = offset;
  for await (const chunk of chunks) {
    if (left < chunk.length) yield chunk.subarray(left);
    left = Math.max(0, left - chunk.length);
  }
}
