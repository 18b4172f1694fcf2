import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { streamedMember, writeTar } from '@orrery/runtime/tar';
import { ArchiveSource } from '../images/archive-source.driver.ts';
import { blobPath, type Descriptor, findLoadedManifest, mediaTypes } from '../images/image-manifest.ts';
import type { Load } from '../images/loaded-image.driver.ts';
import { LoadedImages } from './loaded-images.driver.ts';

export interface ArchivedImages {
  readonly references: readonly string[];
  /** Milliseconds since the epoch. */
  readonly loadedAt: number;
  /** Gives `work` the path of an archive with them, which may be temporary. */
  withArchive<T>(work: (path: string) => Promise<T>): Promise<T>;
}

/** What was loaded into `archivesFolder`, the oldest first. */
export async function archivedImages(archivesFolder: string): Promise<ArchivedImages[]> {
  return (await new ArchiveSource(archivesFolder).list()).map((load) => ({
    references: [...load.references.keys()],
    loadedAt: load.loadedAt,
    withArchive: (work) =>
      load.fileOf === undefined
        ? work(load.path)
        : new LoadedImages(archivesFolder).withDraft(async (draft) => {
            await pipeline(archiveOf(load), createWriteStream(join(draft, 'image.tar')));
            return work(join(draft, 'image.tar'));
          }),
  }));
}

/** The newest load of one name, as an archive that is made while it is read. */
export async function* archiveOfImage(reference: string, archivesFolder: string): AsyncGenerator<Uint8Array> {
  const load = (await new ArchiveSource(archivesFolder).list()).findLast(({ references }) => references.has(reference));
  if (!load) throw new Error(`${reference} is not loaded`);
  yield* archiveOf({ ...load, references: new Map([...load.references].filter(([name]) => name === reference)) });
}

/** A loaded image as an OCI layout that Docker reads too. */
async function* archiveOf({ references, blob }: Load): AsyncGenerator<Uint8Array> {
  const [name = '', top = ''] = [...references].flat();
  const { digest, document } = await findLoadedManifest(top, async (of) =>
    JSON.parse((await buffer(blob(of))).toString()),
  );
  const { mediaType = mediaTypes.ociManifest, config, layers } = document;
  const manifest: Descriptor = { mediaType, digest, size: (await buffer(blob(digest))).length };
  for (const [path, one] of new Map([manifest, config, ...layers].map((each) => [blobPath(each), each])))
    yield* streamedMember(path, one.size, blob(one.digest));
  const annotations = { 'io.containerd.image.name': name, 'org.opencontainers.image.ref.name': name };
  const documents = {
    'oci-layout': { imageLayoutVersion: '1.0.0' },
    'index.json': { schemaVersion: 2, mediaType: mediaTypes.ociIndex, manifests: [{ ...manifest, annotations }] },
    'manifest.json': [
      { Config: blobPath(config), RepoTags: name.includes('@') ? [] : [name], Layers: layers.map(blobPath) },
    ],
  };
  yield writeTar(
    Object.entries(documents).map(([path, value]) => ({
      path,
      type: 'file',
      content: Buffer.from(JSON.stringify(value)),
    })),
  );
}
