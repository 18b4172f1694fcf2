import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';

/** One Brotli stream, because the files repeat the same objects: a JSON line of paths and sizes, then the contents. Reading it needs no tar. */
export function archiveOf(files: ReadonlyMap<string, Buffer>): Buffer {
  const index = JSON.stringify([...files].map(([path, content]) => [path, content.length]));
  const params = { [constants.BROTLI_PARAM_LGWIN]: 24, [constants.BROTLI_PARAM_QUALITY]: 9 };
  return brotliCompressSync(Buffer.concat([Buffer.from(`${index}\n`), ...files.values()]), { params });
}

export function extractArchive(archive: string, directory: string): void {
  const bytes = brotliDecompressSync(readFileSync(archive));
  let offset = bytes.indexOf('\n') + 1;
  for (const [path, size] of JSON.parse(bytes.toString('utf8', 0, offset)) as [string, number][]) {
    mkdirSync(dirname(join(directory, path)), { recursive: true, mode: 0o700 });
    writeFileSync(join(directory, path), bytes.subarray(offset, offset + size), { mode: 0o600 });
    offset += size;
  }
}
