import { createHash, randomUUID } from 'node:crypto';
import { mkdir, readFile, realpath, symlink, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { formatImageReference, parseImageReference } from '@orrery/cri';
import { ArchiveSource } from '../images/archive-source.driver.ts';
import { type ImageConfig, type ImageManifest, sizeOf } from '../images/image-manifest.ts';
import { chainOf } from '../images/layer-store.driver.ts';
import { blobFile, type LoadedRecord, loadedSuffix, recordFile } from '../images/loaded-image.driver.ts';
import { type StoredImage, sourceOf } from '../images/stored-image.ts';
import { fileNameOf } from './loaded-images.driver.ts';

/**
 * An image that moves to another host with its unpacked layers. A node deletes the packed layers of what it has pulled, and packing them again would
 * change the image's ID.
 */
export interface PortableImage {
  /** In full. */
  readonly references: readonly string[];
  /** The first is the `imageID` of its containers. */
  readonly repoDigests: readonly string[];
  /** The blobs, in base64. */
  readonly manifest: string;
  readonly config: string;
}

export interface UsedImage {
  /** In full. */
  readonly reference: string;
  /** From the status of a container, if one has run. */
  readonly imageId?: string | undefined;
}

/** Where a cluster keeps its images. */
interface ImageFolders {
  readonly archives: string;
  /** Of each node's runtime. */
  readonly runtimes: readonly string[];
}

interface FoundImages {
  readonly unpacked: PortableImage[];
  /** The paths of their layers. */
  readonly layers: string[];
  /** The references of loaded images that no node has unpacked. */
  readonly archived: string[];
  readonly missing: string[];
  /** The references of those that did not come from a registry. */
  readonly local: string[];
}

/** Prefers the image that the containers ran to the one that has their tag now. */
export async function findPortableImages(
  used: readonly UsedImage[],
  { archives, runtimes }: ImageFolders,
): Promise<FoundImages> {
  const stored = (await Promise.all(runtimes.map((runtime) => imagesIn(join(runtime, 'images'))))).flat();
  const source = new ArchiveSource(archives);
  const found: FoundImages = { unpacked: [], layers: [], archived: [], missing: [], local: [] };
  const chosen = new Map<string, { image: (typeof stored)[number]; references: string[] }>();
  for (const { reference, imageId = '' } of used) {
    const parsed = parseImageReference(reference);
    const name = formatImageReference(parsed.digest === undefined ? parsed : { ...parsed, tag: undefined });
    const loaded = await source.find(parsed);
    const isCurrent = (one: StoredImage) =>
      !loaded || loaded.digest === sourceOf(one) || one.pulledOver?.[reference] === loaded.loadedAt;
    const image =
      stored.find(({ id, repoDigests }) => [id, ...repoDigests].includes(imageId)) ??
      stored.find((one) => [...one.repoTags, ...one.repoDigests].includes(name) && isCurrent(one));
    if (image) chosen.set(image.id, { image, references: [...(chosen.get(image.id)?.references ?? []), reference] });
    else found[loaded ? 'archived' : 'missing'].push(reference);
    if (image ? image.repoDigests.length === 0 : loaded) found.local.push(reference);
  }
  const layers = new Map<string, string>();
  for (const { image, references } of chosen.values()) {
    const blob = (digest: string) => readFile(blobFile(join(image.folder, 'blobs', 'sha256'), digest), 'base64');
    const [manifest, config] = [await blob(image.manifestDigest), await blob(image.id)];
    found.unpacked.push({ references, repoDigests: image.repoDigests, manifest, config });
    for (const chain of image.layers) layers.set(chain, await realpath(join(image.folder, 'layers', chain)));
  }
  return { ...found, layers: [...layers.values()] };
}

/** The names of its layers' directories. Throws where the image is malformed. */
export function layersOf(image: PortableImage): readonly string[] {
  return storedFormOf(image).layers;
}

/** For a cluster that has not run yet, and has their layers in `sharedLayers`. They count as loaded, so they need no registry and outlast garbage collection. */
export async function installPortableImages(
  images: readonly PortableImage[],
  { archives, runtimes }: ImageFolders,
  sharedLayers: string,
): Promise<void> {
  const linkLayers = async (layers: Iterable<string>, folder: string) => {
    await mkdir(folder, { recursive: true });
    for (const chain of layers) await symlink(relative(folder, join(sharedLayers, chain)), join(folder, chain));
  };
  const stored = images.map(storedFormOf);
  for (const folder of runtimes.map((runtime) => join(runtime, 'images'))) {
    await linkLayers(new Set(stored.flatMap(({ layers }) => layers)), join(folder, 'layers'));
    for (const image of images) await writeBlobs(image, join(folder, 'blobs', 'sha256'));
    await writeFile(join(folder, 'images.json'), JSON.stringify(stored, null, 1));
  }
  for (const image of images) {
    const { layers, manifestDigest } = storedFormOf(image);
    for (const reference of image.references) {
      const folder = join(archives, `${fileNameOf(reference)}-${randomUUID()}${loadedSuffix}`);
      const digest = parseImageReference(reference).digest ?? manifestDigest;
      await writeBlobs(image, folder);
      await writeFile(
        join(folder, recordFile),
        JSON.stringify({ reference, digest, loadedAt: Date.now() } satisfies LoadedRecord),
      );
      // It has no packed layers, so it holds on to the shared ones as a node does.
      await linkLayers(layers, folder);
      const user = join(sharedLayers, 'users', randomUUID());
      await mkdir(dirname(user), { recursive: true });
      await symlink(relative(dirname(user), folder), user);
    }
  }
}

async function imagesIn(folder: string): Promise<(StoredImage & { readonly folder: string })[]> {
  const list = await readFile(join(folder, 'images.json'), 'utf8').catch((error: NodeJS.ErrnoException) =>
    error.code === 'ENOENT' ? '[]' : Promise.reject(error),
  );
  return (JSON.parse(list) as StoredImage[]).map((image) => ({ ...image, folder }));
}

/** All that becomes a path is computed here, and not taken from the other host. */
function storedFormOf({ references, repoDigests, manifest, config }: PortableImage): StoredImage {
  const documentOf = (blob: string) => JSON.parse(Buffer.from(blob, 'base64').toString());
  const [document, { rootfs, config: process }]: [ImageManifest, ImageConfig] = [
    documentOf(manifest),
    documentOf(config),
  ];
  if (document.config.digest !== digestOf(config)) throw new Error('its manifest names another configuration');
  const layers: string[] = [];
  for (const diffId of rootfs.diff_ids) layers.push(chainOf(layers.at(-1), diffId));
  const digests = references.map((reference) => parseImageReference(reference).digest);
  return {
    id: digestOf(config),
    repoTags: references.filter((_, at) => digests[at] === undefined),
    repoDigests: repoDigests.map((name) => formatImageReference(parseImageReference(name))),
    sizeBytes: sizeOf(document),
    user: process?.User ?? '',
    manifestDigest: digestOf(manifest),
    sourceDigest: digests.find(Boolean) ?? digestOf(manifest),
    layers,
    loadedAs: references,
  };
}

async function writeBlobs({ manifest, config }: PortableImage, folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  for (const blob of [manifest, config]) await writeFile(blobFile(folder, digestOf(blob)), blob, 'base64');
}

function digestOf(blob: string): string {
  return `sha256:${createHash('sha256').update(blob, 'base64').digest('hex')}`;
}
