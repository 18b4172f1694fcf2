import { close, fsync, openSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** Concurrent calls share a commit of the file system's journal. */
const syncsMax = 16;

/** Makes a directory and all below it survive a power cut. Unlike syncfs, it does not wait for other processes' writes. */
export async function syncTree(root: string): Promise<void> {
  const paths = filesAndDirectories(root);
  const syncRest = async () => {
    for (const path of paths) {
      const descriptor = openSync(path, 'r');
      await promisify(fsync)(descriptor).finally(() => promisify(close)(descriptor));
    }
  };
  await Promise.all(Array.from({ length: syncsMax }, syncRest));
}

/** Never a link's target or a device. */
function* filesAndDirectories(directory: string): Generator<string> {
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    if (entry.isDirectory()) yield* filesAndDirectories(join(directory, entry.name));
    else if (entry.isFile()) yield join(directory, entry.name);
  }
  yield directory;
}
