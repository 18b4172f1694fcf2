import { createWriteStream, statSync } from 'node:fs';
import { mkdtemp, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { errorMessage } from '@orrery/runtime';
import { getContainerRuntimeClient } from 'testcontainers';

/** Calls `use` with the path of an archive: `source` if that is a file, or else a temporary one with that image of Testcontainers' engine. */
export async function withImageArchive(source: string, use: (file: string) => Promise<void>): Promise<void> {
  if (statSync(source, { throwIfNoEntry: false })?.isFile()) return use(await realpath(source));
  const { dockerode } = (await getContainerRuntimeClient()).container;
  const saved = await dockerode
    .getImage(source)
    .get()
    .catch((cause: unknown) => {
      throw new Error(`${source} is neither a file nor an image of the engine: ${errorMessage(cause)}`, { cause });
    });
  // Testcontainers would hold a stream of unknown length in memory.
  const directory = await mkdtemp(join(tmpdir(), 'orrery-image-'));
  try {
    const file = join(directory, 'image.tar');
    await pipeline(saved, createWriteStream(file));
    await use(file);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
