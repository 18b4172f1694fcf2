import { globSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';

const neutralHome = '/srv/sample';

/** The matching files by their relative paths. JSON files get a neutral name for the writer's `home`, and no other file may have it. */
export function filesIn(directory: string, patterns: string[], home = directory): Map<string, Buffer> {
  const paths = globSync(patterns, { cwd: directory }).filter((path) => statSync(join(directory, path)).isFile());
  return new Map(
    paths.sort().map((path) => {
      const content = readFileSync(join(directory, path));
      if (path.endsWith('.json')) return [path, moved(content, home, neutralHome)];
      if (content.includes(home)) throw new Error(`${path} names ${home}`);
      return [path, content];
    }),
  );
}

/** One Brotli stream, because the files repeat the same objects: a JSON line of paths and sizes, then the contents. Reading it needs no tar. */
export function archiveOf(files: ReadonlyMap<string, Buffer>): Buffer {
  const index = JSON.stringify([...files].map(([path, content]) => [path, content.length]));
  const params = { [constants.BROTLI_PARAM_LGWIN]: 24, [constants.BROTLI_PARAM_QUALITY]: 9 };
  return brotliCompressSync(Buffer.concat([Buffer.from(`${index}\n`), ...files.values()]), { params });
}

/** JSON files get `directory` in place of the writer's home. */
export function extractArchive(archive: string, directory: string): void {
  const bytes = brotliDecompressSync(readFileSync(archive));
  let offset = bytes.indexOf('\n') + 1;
  for (const [path, size] of JSON.parse(bytes.toString('utf8', 0, offset)) as [string, number][]) {
    mkdirSync(dirname(join(directory, path)), { recursive: true, mode: 0o700 });
    const content = bytes.subarray(offset, offset + size);
    writeFileSync(join(directory, path), path.endsWith('.json') ? moved(content, neutralHome, directory) : content, {
      mode: 0o600,
    });
    offset += size;
  }
}

function moved(json: Buffer, from: string, to: string): Buffer {
  return Buffer.from(String(json).replaceAll(from, to));
}
