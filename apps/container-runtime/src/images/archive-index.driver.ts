import { randomUUID } from 'node:crypto';
import { readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { type ArchiveContents, type Extent, readArchive } from './archive-contents.driver.ts';
import { uncompressed } from './uncompressed.driver.ts';

/** The file `ARCHIVE.index`: what reading the archive has shown. Only a cache, shared by the nodes. */
interface ArchiveIndex {
  readonly stamp: string;
  readonly references: [reference: string, digest: string][];
  readonly documents: [digest: string, json: string][];
  readonly members: [digest: string, Extent][];
}

/** Changes when the file does. */
export async function stampOf(archive: string): Promise<string> {
  const { mtimeMs, size } = await stat(archive);
  return `${mtimeMs}/${size}`;
}

/** From the archive's index. An archive without a current one is read, and gets one if its folder is writable. */
export async function indexedContents(archive: string, stamp: string): Promise<ArchiveContents> {
  const indexed = await readIndex(archive, stamp).catch(() => undefined);
  if (indexed) return indexed;
  const contents = await readArchive(uncompressed(archive));
  await writeIndex(archive, stamp, contents).catch(() => undefined);
  return contents;
}

async function writeIndex(archive: string, stamp: string, contents: ArchiveContents): Promise<void> {
  const index: ArchiveIndex = {
    stamp,
    references: [...contents.references],
    documents: [...contents.documents].map(([digest, bytes]) => [digest, Buffer.from(bytes).toString()]),
    members: [...contents.members],
  };
  // Several nodes may write it at once.
  const draft = `${archive}.${randomUUID()}`;
  try {
    await writeFile(draft, JSON.stringify(index));
    await rename(draft, `${archive}.index`);
  } finally {
    await rm(draft, { force: true });
  }
}

async function readIndex(archive: string, stamp: string): Promise<ArchiveContents | undefined> {
  const index = JSON.parse(await readFile(`${archive}.index`, 'utf8')) as ArchiveIndex;
  if (index.stamp !== stamp) return undefined;
  return {
    references: new Map(index.references),
    documents: new Map(index.documents.map(([digest, json]) => [digest, Buffer.from(json)])),
    members: new Map(index.members),
  };
}
