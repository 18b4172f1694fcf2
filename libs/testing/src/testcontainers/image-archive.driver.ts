import { createWriteStream, statSync } from 'node:fs';
import { mkdtempDisposable, realpath } from 'node:fs/promises';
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
  await using directory = await mkdtempDisposable(join(tmpdir(), 'orrery-image-'));
  const file = join(directory.path, 'image.tar');
  await pipeline(saved, createWriteStream(file));
  await use(file);
}
