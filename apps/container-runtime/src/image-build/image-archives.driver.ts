import { execFile } from 'node:child_process';
import { createReadStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { readArchive } from '../images/archive-contents.driver.ts';
import { uncompressedStream } from '../images/uncompressed.driver.ts';
import type { ImageFile } from './build-image.ts';
import { UnusableImageError } from './image-platform.ts';
import { type ImageCheck, LoadedImages } from './loaded-images.driver.ts';

const run = promisify(execFile);

/** The file is not an image archive, or names no image. */
export class NoImageArchiveError extends Error {
  override readonly name = 'NoImageArchiveError';
  constructor(
    readonly path: string,
    options?: ErrorOptions,
  ) {
    super(`${path} is not an image archive (OCI layout or docker save) with a named image`, options);
  }
}

/** A static program with many names, as the files of an image: the program in /bin, and each name that it knows beside it. */
export async function busyboxFiles(busyboxPath = '/bin/busybox'): Promise<Record<string, ImageFile>> {
  const { stdout } = await run(busyboxPath, ['--list']);
  const files: Record<string, ImageFile> = {
    '/bin/busybox': { content: await readFile(busyboxPath), mode: 0o755 },
    '/etc/passwd': { content: 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n' },
    '/etc/group': { content: 'root:x:0:\nnogroup:x:65534:\n' },
  };
  for (const applet of stdout.split('\n').filter((name) => name !== '' && name !== 'busybox'))
    files[`/bin/${applet}`] = { symlinkTo: 'busybox' };
  return files;
}

/** The path of a file or a pipe, or content with a name for messages. It is read once, and may be compressed. */
export type ArchiveInput = string | { readonly name: string; readonly content: AsyncIterable<Uint8Array> };

/** Makes an image known to the nodes that look into `archivesFolder`. Resolves with the references that it holds. Throws `NoImageArchiveError`. */
export async function importArchive(
  input: ArchiveInput,
  archivesFolder: string,
  check?: ImageCheck,
): Promise<{ references: string[] }> {
  return { references: await referencesBy((tar) => new LoadedImages(archivesFolder).add(tar, check), input) };
}

/** The images in an archive. Throws `NoImageArchiveError`. */
export function archiveReferences(input: ArchiveInput): Promise<string[]> {
  return referencesBy(async (tar) => [...(await readArchive(tar)).references.keys()], input);
}

/** Like `importArchive`, for an archive that was just built. */
export async function storeArchive(archive: Uint8Array, reference: string, archivesFolder: string): Promise<void> {
  await importArchive({ name: reference, content: Readable.from([archive]) }, archivesFolder);
}

async function referencesBy(
  read: (tar: AsyncIterable<Uint8Array>) => Promise<string[]>,
  input: ArchiveInput,
): Promise<string[]> {
  const name = typeof input === 'string' ? input : input.name;
  async function* content(): AsyncGenerator<Uint8Array> {
    try {
      yield* typeof input === 'string' ? createReadStream(input) : input.content;
    } catch (cause) {
      throw new NoImageArchiveError(name, { cause });
    }
  }
  const references = await read(uncompressedStream(content())).catch((cause: NodeJS.ErrnoException) => {
    // A full disk is not the archive's fault.
    const isKnown = cause instanceof NoImageArchiveError || cause instanceof UnusableImageError;
    throw cause.syscall || isKnown ? cause : new NoImageArchiveError(name, { cause });
  });
  if (references.length === 0) throw new NoImageArchiveError(name);
  return references;
}
