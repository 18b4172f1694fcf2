import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { formatImageReference, type ImageReference } from '@orrery/cri';
import type { RegistryCredentials } from '../cri-service/images.ts';
import type { ArchiveContents, Extent } from './archive-contents.driver.ts';
import { indexedContents, stampOf } from './archive-index.driver.ts';
import type { FoundImage, ImageSource } from './image-source.ts';
import { uncompressedExtent } from './uncompressed.driver.ts';

/** The image archives in a folder: OCI layouts and `docker save`, plain or compressed. The newest file with a reference wins. */
export class ArchiveSource implements ImageSource {
  /** By path. Pods that ask at once share one reading of an archive. */
  private readonly known = new Map<string, { readonly stamp: string; readonly contents: Promise<ArchiveContents> }>();

  constructor(private readonly folder: string) {}

  async find(
    reference: ImageReference,
    _credentials: RegistryCredentials | undefined,
  ): Promise<FoundImage | undefined> {
    const place = await this.locate(reference);
    if (!place) return undefined;
    const { path, contents, digest } = place;
    const document = async (of: string) =>
      contents.documents.get(of) ?? (await readMember(path, contents.members.get(of)));
    return {
      digest,
      document: await document(digest),
      manifest: document,
      blob: (of) => streamMember(path, contents.members.get(of), contents.documents.get(of)),
      fromRegistry: false,
    };
  }

  /** As in what `find` answers, without reading any blob. */
  async digestOf(reference: ImageReference): Promise<string | undefined> {
    return (await this.locate(reference))?.digest;
  }

  /** The oldest first. */
  async list(): Promise<{ path: string; references: string[] }[]> {
    const listed = [];
    for (const path of (await this.archives()).reverse())
      listed.push({ path, references: [...(await this.contentsOf(path)).references.keys()] });
    return listed;
  }

  private async locate(
    reference: ImageReference,
  ): Promise<{ path: string; contents: ArchiveContents; digest: string } | undefined> {
    const wanted = formatImageReference(reference);
    for (const path of await this.archives()) {
      const contents = await this.contentsOf(path);
      const digest = contents.references.get(wanted);
      if (digest === undefined || (reference.digest !== undefined && reference.digest !== digest)) continue;
      return { path, contents, digest };
    }
    return undefined;
  }

  private async archives(): Promise<string[]> {
    const names = await readdir(this.folder).catch(() => []);
    const archives: { path: string; mtimeMs: number }[] = [];
    for (const name of names) {
      if (!/\.(tar|tar\.gz|tgz|tar\.zst)$/.test(name)) continue;
      const path = join(this.folder, name);
      archives.push({ path, mtimeMs: (await stat(path)).mtimeMs });
    }
    return archives.sort((a, b) => b.mtimeMs - a.mtimeMs).map(({ path }) => path);
  }

  private async contentsOf(path: string): Promise<ArchiveContents> {
    const stamp = await stampOf(path);
    const known = this.known.get(path);
    if (known?.stamp === stamp) return known.contents;
    const contents = indexedContents(path, stamp).catch((error: unknown) => {
      this.known.delete(path);
      throw error;
    });
    this.known.set(path, { stamp, contents });
    return contents;
  }
}

async function* streamMember(
  path: string,
  member: Extent | undefined,
  document: Uint8Array | undefined,
): AsyncGenerator<Uint8Array> {
  if (document) return yield document;
  if (!member) throw new Error(`${path} lacks a blob that it names`);
  yield* uncompressedExtent(path, member.offset, member.size);
}

async function readMember(path: string, member: Extent | undefined): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of streamMember(path, member, undefined)) chunks.push(chunk);
  return Buffer.concat(chunks);
}
