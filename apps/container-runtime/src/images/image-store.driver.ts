import { mkdir, readFile, rename, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  CriError,
  formatImageReference,
  type ImageReference,
  normalizeImageReference,
  parseImageReference,
} from '@orrery/cri';
import { errorMessage, type Host, type StreamingProcesses } from '@orrery/runtime';
import type { ImageRecord, Images, ImageUsage, PullRequest } from '../cri-service/images.ts';
import type { ArchiveSource } from './archive-source.driver.ts';
import { BlobStore } from './blob-store.driver.ts';
import { ImageDownload } from './image-download.ts';
import { type Descriptor, type ImageConfig, type ImageManifest, sizeOf } from './image-manifest.ts';
import type { FoundImage, ImageSource } from './image-source.ts';
import { chainOf, LayerStore } from './layer-store.driver.ts';
import { RegistryCheck } from './registry-check.ts';
import { type Origin, type StoredImage, sourceOf, withOrigin, withoutName } from './stored-image.ts';

/** An image, ready to be the root of a container. */
export interface UnpackedImage {
  readonly image: ImageRecord;
  readonly config: ImageConfig;
  /** Folders, the lowest first. */
  readonly layers: readonly string[];
}

/** The images of a node on disk: blobs by digest, layers unpacked, and a list of what is there. */
export class ImageStore implements Images {
  private readonly blobs: BlobStore;
  private readonly layers: LayerStore;
  private readonly images = new Map<string, StoredImage>();
  private readonly pulls = new Map<string, Promise<ImageRecord>>();
  /** Removed images whose layers containers still stand on. */
  private readonly retired = new Map<string, StoredImage>();
  /** Digests of loaded images that were removed by name: only a pull unpacks their archives again. */
  private readonly removed = new Set<string>();
  /** Container → ids of the images that it uses. */
  private readonly holders = new Map<string, readonly string[]>();
  /** The last write of the list, with the removal of what it no longer names. */
  private settling: Promise<unknown> = Promise.resolve();
  private readonly registryCheck: RegistryCheck;

  /** `sharedLayers`: the folder of the layers that the nodes of this host share. */
  constructor(
    readonly folder: string,
    private readonly archives: ArchiveSource,
    private readonly registry: ImageSource,
    private readonly host: Host,
    processes: StreamingProcesses,
    sharedLayers?: string,
  ) {
    this.registryCheck = new RegistryCheck(registry, host);
    this.blobs = new BlobStore(folder, host.ids);
    this.layers = new LayerStore(join(folder, 'layers'), host.ids, processes, host.logger, sharedLayers);
  }

  async start(): Promise<void> {
    await mkdir(this.folder, { recursive: true });
    await this.blobs.start();
    await this.layers.start();
    const list = await readFile(this.listPath, 'utf8').catch(() => '[]');
    for (const image of JSON.parse(list) as StoredImage[])
      (image.isRetired ? this.retired : this.images).set(image.id, image);
    const hasChanged = await this.forgetUnloaded().catch((error: unknown) =>
      this.host.logger.warn('loaded images not read', { error }),
    );
    if (hasChanged || this.retired.size > 0) await this.settle();
  }

  async list(): Promise<readonly ImageRecord[]> {
    return [...this.images.values()];
  }

  /**
   * A loaded archive counts as being on the node, also for `imagePullPolicy: Never`: it is unpacked when its name is first asked for, and
   * takes the place of an image that had that name.
   */
  async find(reference: string): Promise<StoredImage | undefined> {
    const found = this.stored(reference);
    if (reference === '' || /^(sha256:|[a-f0-9]{12,}$)|@/.test(reference)) return found;
    await this.unpackLoaded(reference, found).catch((error: unknown) => {
      if (found) throw error;
      // The image is missing then, and its pull reports the failure.
      this.host.logger.warn('loaded image not unpacked', { reference, error });
    });
    return this.stored(reference);
  }

  private async unpackLoaded(reference: string, present: StoredImage | undefined): Promise<void> {
    const parsed = parseImageReference(reference);
    const loaded = await this.archives.find(parsed);
    if (!loaded || (present ? loaded.digest === sourceOf(present) : this.removed.has(loaded.digest))) return;
    if (present?.pulledOver?.[formatImageReference(parsed)] === loaded.loadedAt) return;
    await this.pull({ reference, credentials: undefined, podAnnotations: {}, isLoadedOnly: true });
  }

  private stored(reference: string): StoredImage | undefined {
    const byId = this.images.get(reference) ?? this.withIdStart(reference);
    if (byId || reference === '' || /^sha256:/.test(reference)) return byId;
    const parsed = parseImageReference(reference);
    return this.named(formatImageReference(parsed.digest === undefined ? parsed : { ...parsed, tag: undefined }));
  }

  /** `crictl` shows ids cut short. */
  private withIdStart(text: string): StoredImage | undefined {
    const digits = /^(?:sha256:)?([a-f0-9]{12,})$/.exec(text)?.[1];
    return digits ? [...this.images.values()].find(({ id }) => id.startsWith(`sha256:${digits}`)) : undefined;
  }

  private named(full: string): StoredImage | undefined {
    return [...this.images.values()].find(
      ({ repoTags, repoDigests }) => repoTags.includes(full) || repoDigests.includes(full),
    );
  }

  async pull({ reference, credentials, isLoadedOnly = false }: PullRequest): Promise<ImageRecord> {
    const parsed = parseImageReference(reference);
    // A pull with other credentials has to prove them itself.
    const key = JSON.stringify([parsed, credentials, isLoadedOnly]);
    const pull = this.pulls.getOrInsertComputed(key, () =>
      this.settling.then(() => this.pullNow(parsed, credentials, isLoadedOnly)).finally(() => this.pulls.delete(key)),
    );
    const image = await pull;
    await this.settle();
    return image;
  }

  /** Garbage collection removes by ID. A loaded image is then unpacked again when it is needed, since no registry may have it. */
  async remove(reference: string, how?: 'untag'): Promise<void> {
    const image = this.stored(reference);
    if (image) {
      const isById = image.id === reference || image === this.withIdStart(reference);
      const rest = how === 'untag' && !isById ? withoutName(image, normalizeImageReference(reference)) : undefined;
      if (!how && !isById && image.repoDigests.length === 0) this.removed.add(sourceOf(image));
      if (rest && rest.repoTags.length > 0) this.images.set(image.id, rest);
      else this.retire(image);
    }
    if (how === 'untag') await this.forgetUnloaded();
    if (image || how) await this.settle();
  }

  private retire(image: StoredImage): void {
    this.images.delete(image.id);
    this.retired.set(image.id, { ...image, isRetired: true });
  }

  /** Drops the names that are no longer loaded, and the builds that had no other. Returns whether there were any. */
  private async forgetUnloaded(): Promise<boolean> {
    const names = [...this.images.values()].flatMap(({ loadedAs = [] }) => loadedAs);
    if (names.length === 0) return false;
    const loads = await this.archives.list();
    const gone = names.filter((name) => !loads.some(({ references }) => references.has(name)));
    for (const image of [...this.images.values()]) {
      const own = gone.filter((name) => image.loadedAs?.includes(name));
      if (own.length === 0) continue;
      const rest = own.reduce(withoutName, image);
      if ([rest.repoTags, rest.repoDigests, rest.loadedAs ?? []].flat().length === 0) this.retire(image);
      else this.images.set(image.id, rest);
    }
    return gone.length > 0;
  }

  /** The layers of these images stay until `release`, also where an image is removed. */
  hold(containerId: string, ...imageIds: string[]): void {
    this.holders.set(containerId, [...(this.holders.get(containerId) ?? []), ...imageIds]);
  }

  async release(containerId: string): Promise<void> {
    const held = this.holders.get(containerId) ?? [];
    this.holders.delete(containerId);
    if (held.some((id) => this.retired.has(id))) await this.settle();
  }

  async usage(): Promise<ImageUsage> {
    const { files, ffree } = await statfs(this.folder);
    const usedBytes = [...this.images.values()].reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    return { folder: this.folder, usedBytes, inodesUsed: files - ffree };
  }

  /** Holds the image for the container. */
  async unpacked(reference: string, containerId: string): Promise<UnpackedImage> {
    const image = await this.find(reference);
    if (!image || !this.images.has(image.id))
      throw new CriError('notFound', `failed to get image from containerd "${reference}": not found`);
    this.hold(containerId, image.id);
    const config = await this.blobs.readJson<ImageConfig>(image.id);
    return { image, config, layers: image.layers.map((layer) => this.layers.pathOf(layer)) };
  }

  private async pullNow(
    reference: ImageReference,
    credentials: PullRequest['credentials'],
    isLoadedOnly: boolean,
  ): Promise<ImageRecord> {
    const full = formatImageReference(reference);
    try {
      const { found, origin } = await this.chooseSource(reference, credentials, isLoadedOnly);
      if (found) return await this.keep(reference, found, origin);
    } catch (error) {
      const code = error instanceof CriError ? error.code : 'unknown';
      const why = errorMessage(error);
      throw new CriError(code, `failed to pull and unpack image "${full}": ${why}`, { cause: error });
    }
    throw new CriError(
      'notFound',
      `failed to pull and unpack image "${full}": failed to resolve reference "${full}": ${full}: not found`,
    );
  }

  /** The registry decides what a tag means. A loaded image is for when the registry has none, or does not respond in time. */
  private async chooseSource(
    reference: ImageReference,
    credentials: PullRequest['credentials'],
    isLoadedOnly: boolean,
  ): Promise<{ found: FoundImage | undefined; origin: Origin }> {
    const loaded = await this.archives.find(reference);
    if (isLoadedOnly) return { found: loaded, origin: { kind: 'loaded' } };
    if (!loaded) return { found: await this.registry.find(reference, credentials), origin: { kind: 'pulled' } };
    if (reference.digest !== undefined)
      return { found: loaded, origin: { kind: 'loaded', fallbackReason: 'it has the requested digest' } };
    const verdict = await this.registryCheck.check(reference, credentials);
    return verdict.kind === 'found'
      ? { found: verdict.image, origin: { kind: 'pulled', overLoadAt: loaded.loadedAt } }
      : { found: loaded, origin: { kind: 'loaded', fallbackReason: verdict.reason } };
  }

  private async keep(reference: ImageReference, found: FoundImage, origin: Origin): Promise<ImageRecord> {
    const download = new ImageDownload(found, this.blobs);
    const manifest = await download.manifest(this.storedAs(found.digest)?.manifestDigest);
    const { config } = manifest.document;
    await download.blob(config);
    const imageConfig = await this.blobs.readJson<ImageConfig>(config.digest);
    const layers = await this.keepLayers(manifest.document, imageConfig, download);
    const tag = reference.digest !== undefined ? undefined : formatImageReference({ ...reference, digest: undefined });
    const repoDigest = formatImageReference({ ...reference, tag: undefined, digest: found.digest });
    await this.takeTagFromOthers(tag, config.digest);
    const before = this.images.get(config.digest);
    const image: StoredImage = {
      ...before,
      id: config.digest,
      repoTags: unique([...(before?.repoTags ?? []), ...(tag === undefined ? [] : [tag])]),
      repoDigests: unique([...(before?.repoDigests ?? []), ...(found.fromRegistry ? [repoDigest] : [])]),
      sizeBytes: sizeOf(manifest.document),
      user: imageConfig.config?.User ?? '',
      manifestDigest: manifest.digest,
      sourceDigest: found.digest,
      layers,
    };
    this.images.set(image.id, withOrigin(image, formatImageReference(reference), origin));
    return image;
  }

  /** The image whose manifest or index has that digest. Indexes are not kept. */
  private storedAs(digest: string): StoredImage | undefined {
    return [...this.images.values()].find(
      (image) => sourceOf(image) === digest || image.repoDigests.some((name) => name.endsWith(`@${digest}`)),
    );
  }

  private async keepLayers(manifest: ImageManifest, config: ImageConfig, download: ImageDownload): Promise<string[]> {
    const { diff_ids: diffIds } = config.rootfs;
    if (diffIds.length !== manifest.layers.length)
      throw new CriError('unknown', 'mismatched image rootfs and manifest layers');
    const chains: string[] = [];
    const missing: (Descriptor & { at: number; chain: string; diffId: string })[] = [];
    for (const [at, layer] of manifest.layers.entries()) {
      const diffId = diffIds[at] ?? '';
      const chain = chainOf(chains.at(-1), diffId);
      if (!(await this.layers.obtain(chain))) missing.push({ ...layer, at, chain, diffId });
      chains.push(chain);
    }
    await download.layers(missing, async ({ at, chain, digest, diffId }) => {
      // Another pull may have unpacked it meanwhile.
      if (await this.layers.obtain(chain)) return;
      await this.layers.unpack(chain, chains.slice(0, at), download.fileOf(digest), diffId);
    });
    return chains;
  }

  /** A tag names one image; the one that had it before keeps its digest. */
  private async takeTagFromOthers(tag: string | undefined, id: string): Promise<void> {
    for (const other of [...this.images.values()])
      if (tag !== undefined && other.id !== id && other.repoTags.includes(tag))
        this.images.set(other.id, { ...other, repoTags: other.repoTags.filter((one) => one !== tag) });
  }

  private get listPath(): string {
    return join(this.folder, 'images.json');
  }

  /** Writes the list, and gives back the room of all that it does not name, packed layers too. One at a time. */
  private settle(): Promise<void> {
    const settled = this.settling.then(async () => {
      const held = new Set([...this.holders.values()].flat());
      for (const id of this.retired.keys()) if (!held.has(id)) this.retired.delete(id);
      const kept = [...this.images.values(), ...this.retired.values()];
      // A running pull builds on files that no image names yet; later ones wait for this.
      const isQuiet = this.pulls.size === 0;
      await writeFile(`${this.listPath}.new`, JSON.stringify(kept, null, 1), { flush: true });
      await rename(`${this.listPath}.new`, this.listPath);
      if (!isQuiet) return;
      await this.blobs.removeExcept(new Set(kept.flatMap(({ id, manifestDigest }) => [id, manifestDigest])));
      await this.layers.removeExcept(new Set(kept.flatMap(({ layers }) => layers)));
    });
    // The caller gets the failure.
    this.settling = Promise.allSettled([settled]);
    return settled;
  }
}

function unique(texts: readonly string[]): string[] {
  return [...new Set(texts)];
}
