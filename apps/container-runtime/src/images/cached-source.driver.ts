import { createHash, randomUUID } from 'node:crypto';
import { type FileHandle, mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { ImageReference } from '@orrery/cri';
import type { Logger } from '@orrery/runtime';
import type { RegistryCredentials } from '../cri-service/images.ts';
import type { FoundImage, ImageSource } from './image-source.ts';

type Content = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

const defaultBytesMax = 10 * 2 ** 30;

/**
 * Keeps the manifests and layers of a registry in a directory that several processes share, by digest. The registry still resolves each tag and checks
 * the credentials. Any file may be deleted at any time, and a cache that cannot be written fails no pull.
 */
export class CachedSource implements ImageSource {
  constructor(
    private readonly source: ImageSource,
    private readonly folder: string,
    private readonly logger: Logger,
    private readonly bytesMax = defaultBytesMax,
  ) {}

  async find(
    reference: ImageReference,
    credentials: RegistryCredentials | undefined,
    signal?: AbortSignal,
  ): Promise<FoundImage | undefined> {
    const found = await this.source.find(reference, credentials, signal);
    return (
      found && {
        ...found,
        manifest: (digest) => buffer(this.read(digest, async () => [await found.manifest(digest)])),
        blob: (digest, ...described) => this.read(digest, async () => found.blob(digest, ...described)),
      }
    );
  }

  private async *read(digest: string, download: () => Promise<Content>): AsyncGenerator<Uint8Array> {
    const name = /^sha256:([a-f0-9]{64})$/.exec(digest)?.[1];
    if (name === undefined) return yield* await download();
    await using file = await open(join(this.folder, name)).catch(() => undefined);
    if (!file || (await hashOf(file)) !== name) return yield* this.keep(name, await download());
    await file.utimes(new Date(), new Date()).catch(this.warn);
    yield* file.createReadStream({ start: 0, autoClose: false });
  }

  /** Content is verified when it is read, so a file that a full disk has cut short does no harm. */
  private async *keep(name: string, content: Content): AsyncGenerator<Uint8Array> {
    const draft = join(this.folder, `${randomUUID()}.new`);
    const file = await mkdir(this.folder, { recursive: true, mode: 0o700 })
      .then(() => open(draft, 'wx', 0o600))
      .catch(this.warn);
    let isWhole = file !== undefined;
    try {
      for await (const chunk of content) {
        if (isWhole) isWhole = (await file?.writeFile(chunk).then(() => true, this.warn)) === true;
        yield chunk;
      }
      if (isWhole)
        await rename(draft, join(this.folder, name))
          .then(() => this.evict())
          .catch(this.warn);
    } finally {
      await file?.close();
      if (file) await rm(draft, { force: true });
    }
  }

  /** The least recently used go first. */
  private async evict(): Promise<void> {
    const paths = (await readdir(this.folder)).map((name) => join(this.folder, name));
    const files = await Promise.all(
      paths.map((path) =>
        stat(path).then(
          ({ size, mtimeMs }) => [{ path, size, mtimeMs }],
          () => [],
        ),
      ),
    );
    let bytes = 0;
    for (const { path, size } of files.flat().sort((a, b) => b.mtimeMs - a.mtimeMs)) {
      bytes += size;
      if (bytes > this.bytesMax) await rm(path, { force: true });
    }
  }

  private readonly warn = (error: unknown): undefined => void this.logger.warn('image cache not written', { error });
}

async function hashOf(file: FileHandle): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of file.createReadStream({ start: 0, autoClose: false })) hash.update(chunk);
  return hash.digest('hex');
}
