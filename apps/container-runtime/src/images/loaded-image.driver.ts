import { createReadStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * A loaded image is a directory with this suffix, which never changes once it has it. It holds `image.json`, and blobs that are named by their digests.
 * A blob is a hard link to that of any other image with the same, so the file system frees it with the last of them.
 */
export const loadedSuffix = '.image';
export const recordFile = 'image.json';

export interface LoadedRecord {
  readonly reference: string;
  /** Of its manifest or index. */
  readonly digest: string;
  /** Milliseconds since the epoch. */
  readonly loadedAt: number;
}

/** What was put into the directory of loaded images at one time: a loaded image, or a whole archive. */
export interface Load {
  readonly path: string;
  /** Milliseconds since the epoch. */
  readonly loadedAt: number;
  /** Full reference → the digest of its manifest or index. */
  readonly references: ReadonlyMap<string, string>;
  blob(digest: string): AsyncIterable<Uint8Array>;
  /** Where each blob is a file. */
  readonly fileOf?: (digest: string) => string;
}

export async function readLoadedImage(path: string): Promise<Load> {
  const { reference, digest, loadedAt } = JSON.parse(await readFile(join(path, recordFile), 'utf8')) as LoadedRecord;
  const fileOf = (blob: string) => blobFile(path, blob);
  return {
    path,
    loadedAt,
    references: new Map([[reference, digest]]),
    async *blob(of) {
      yield* createReadStream(fileOf(of));
    },
    fileOf,
  };
}

export function blobFile(folder: string, digest: string): string {
  const hex = /^sha256:([a-f0-9]{64})$/.exec(digest)?.[1];
  if (!hex) throw new Error(`digest "${digest}" is not supported`);
  return join(folder, hex);
}
