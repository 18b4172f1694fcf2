import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { formatImageReference, type ImageReference } from '@orrery/cri';
import { indexedContents, stampOf } from './archive-index.driver.ts';
import type { FoundImage } from './image-source.ts';
import { type Load, loadedSuffix, readLoadedImage } from './loaded-image.driver.ts';
import { uncompressedExtent } from './uncompressed.driver.ts';

export interface FoundLoad extends FoundImage {
  /** Milliseconds since the epoch. */
  readonly loadedAt: number;
}

/**
 * The loaded images in a folder, and its whole archives: OCI layouts and `docker save`, plain or compressed, as users and earlier releases put them
 * there. The newest with a reference wins.
 */
export class ArchiveSource {
  /** By path. Pods that ask at once share one reading of an archive. */
  private readonly known = new Map<string, { readonly stamp: string; readonly load: Promise<Load> }>();

  constructor(private readonly folder: string) {}

  /** Reads no blob. */
  async find(reference: ImageReference): Promise<FoundLoad | undefined> {
    const wanted = formatImageReference(reference);
    for (const { references, loadedAt, blob, fileOf } of (await this.list()).reverse()) {
      const digest = references.get(wanted);
      if (digest === undefined || (reference.digest !== undefined && reference.digest !== digest)) continue;
      return { digest, loadedAt, manifest: (of) => buffer(blob(of)), blob, fileOf, fromRegistry: false };
    }
    return undefined;
  }

  /** The oldest first. */
  async list(): Promise<Load[]> {
    const paths = (await readdir(this.folder).catch(() => []))
      .filter((name) => name.endsWith(loadedSuffix) || /\.(tar|tar\.gz|tgz|tar\.zst)$/.test(name))
      .map((name) => join(this.folder, name));
    for (const path of this.known.keys()) if (!paths.includes(path)) this.known.delete(path);
    const loads: Load[] = [];
    for (const path of paths) {
      // It may have been removed meanwhile.
      const load = await this.loadAt(path).catch((error: unknown) => this.onUnreadable(path, error));
      if (load) loads.push(load);
    }
    return loads.sort((a, b) => a.loadedAt - b.loadedAt || (a.path < b.path ? -1 : 1));
  }

  private onUnreadable(path: string, error: unknown): undefined {
    this.known.delete(path);
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }

  private async loadAt(path: string): Promise<Load> {
    const isLoadedImage = path.endsWith(loadedSuffix);
    const stamp = isLoadedImage ? '' : await stampOf(path);
    const known = this.known.get(path);
    if (known?.stamp === stamp) return known.load;
    const load = isLoadedImage ? readLoadedImage(path) : readWholeArchive(path, stamp);
    this.known.set(path, { stamp, load });
    return load;
  }
}

async function readWholeArchive(path: string, stamp: string): Promise<Load> {
  const { references, documents, members } = await indexedContents(path, stamp);
  return {
    path,
    loadedAt: (await stat(path)).mtimeMs,
    references,
    async *blob(digest) {
      const [document, member] = [documents.get(digest), members.get(digest)];
      if (document) return yield document;
      if (!member) throw new Error(`${path} lacks a blob that it names`);
      yield* uncompressedExtent(path, member.offset, member.size);
    },
  };
}
