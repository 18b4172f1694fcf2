import { basename, dirname } from 'node:path/posix';
import type { Disk } from '@orrery/runtime';
import type { LogFiles } from './log-files.ts';

/** The logs of a simulated node that are in memory. Nothing rotates them. */
export function diskLogFiles(disk: Disk): LogFiles {
  const exists = async (path: string) => (await disk.list(dirname(path))).includes(basename(path));
  return {
    isInMemory: true,
    list: (folder) => disk.list(folder),
    generations: async (path) => ({ paths: (await exists(path)) ? [path] : [], version: '' }),
    async open(path) {
      // `Disk.open` would create it.
      if (!(await exists(path))) return undefined;
      const file = await disk.open(path);
      return {
        async read(offset, length) {
          const bytes = await file.read(offset, length);
          return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
        },
        sizeAt: () => file.size,
        close: () => file.close(),
      };
    },
    pin: async () => undefined,
    pinned: (name) => `.pinned/${name}`,
    unpinAllBut: async () => undefined,
  };
}
