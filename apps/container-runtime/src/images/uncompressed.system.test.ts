import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer, text } from 'node:stream/consumers';
import { createZstdCompress, gzipSync, constants as zlib, zstdCompressSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { uncompressed } from './uncompressed.driver.ts';

describe('the content of a compressed file', () => {
  let folder: string;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'uncompressed-'));
  });
  afterEach(() => rm(folder, { recursive: true }));

  const read = async (...parts: readonly Uint8Array[]) => {
    const path = join(folder, 'file');
    await writeFile(path, Buffer.concat(parts));
    return text(uncompressed(path));
  };
  const words = Array.from({ length: 300 }, (_, at) => `${at} `.repeat(at * at));
  const whole = words.join('');
  const frame = (word: string, checksum = 0) =>
    zstdCompressSync(word, { params: { [zlib.ZSTD_c_checksumFlag]: checksum } });

  it('is the same however it is packed: not at all, gzip, several gzips', async () => {
    expect(await read(Buffer.from(whole))).toBe(whole);
    expect(await read(gzipSync(whole))).toBe(whole);
    expect(await read(...words.map((word) => gzipSync(word)))).toBe(whole);
  });

  it('goes on behind the first zstd frame, with and without checksums, past notes for others', async () => {
    const note = Buffer.from([0x5a, 0x2a, 0x4d, 0x18, 3, 0, 0, 0, 1, 2, 3]);
    expect(await read(frame(whole))).toBe(whole);
    expect(await read(note, frame(whole))).toBe(whole);
    const frames = words.map((word, at) => frame(word, at % 2));
    expect(await read(...frames.flatMap((one) => [one, note]))).toBe(whole);
  });

  it('may have a zstd window of 256 MiB', async () => {
    const packer = createZstdCompress({ params: { [zlib.ZSTD_c_windowLog]: 28 } });
    packer.write('wide');
    packer.flush(() => packer.end());
    expect(await read(await buffer(packer))).toBe('wide');
  });

  it('is refused where it is cut off or followed by something else', async () => {
    const packed = frame(whole);
    await expect(read(packed.subarray(0, -7))).rejects.toMatchObject({ code: 'Z_BUF_ERROR' });
    await expect(read(packed, Buffer.from('rubbish'))).rejects.toMatchObject({
      code: 'ERR_TRAILING_JUNK_AFTER_STREAM_END',
    });
  });
});
