import { CriError } from '@orrery/cri';
import { forEachBounded } from '@orrery/runtime';
import type { BlobStore } from './blob-store.driver.ts';
import { chooseManifest, type Descriptor, type ImageIndex, type ImageManifest, isIndex } from './image-manifest.ts';
import type { FoundImage } from './image-source.ts';

/** containerd's `max_concurrent_downloads`. */
const downloadsMax = 3;
const nestedIndexesMax = 8;

/** Brings the parts of one image into the blob store. What is there already is not requested. */
export class ImageDownload {
  constructor(
    private readonly found: FoundImage,
    private readonly blobs: BlobStore,
  ) {}

  /** The manifest for this machine. `digest`: of that manifest or of its index. */
  async manifest(digest = this.found.digest, depth = 0): Promise<{ digest: string; document: ImageManifest }> {
    const document = await this.document<ImageManifest | ImageIndex>(digest);
    if (!isIndex(document)) return { digest, document };
    const chosen = chooseManifest(document, process.arch === 'x64' ? 'amd64' : process.arch);
    if (!chosen) throw new CriError('notFound', 'no match for platform in manifest: not found');
    if (depth === nestedIndexesMax) throw new CriError('unknown', `more than ${nestedIndexesMax} nested indexes`);
    return this.manifest(chosen.digest, depth + 1);
  }

  async blob({ digest, size }: Descriptor): Promise<void> {
    if (!(await this.blobs.has(digest))) await this.blobs.put(this.found.blob(digest, size), digest);
  }

  /** Downloads three layers at once, and meanwhile calls `unpack` for each in their order. No download runs on after it has settled. */
  async layers<Layer extends Descriptor>(
    layers: readonly Layer[],
    unpack: (layer: Layer) => Promise<void>,
  ): Promise<void> {
    const arrivals = new Map(layers.map((layer) => [layer.digest, { layer, ...Promise.withResolvers<void>() }]));
    let isOver = false;
    const downloads = forEachBounded(arrivals.values(), downloadsMax, async ({ layer, resolve }) => {
      if (!isOver) resolve(await this.blob(layer));
    });
    const settled = Promise.allSettled([downloads]);
    try {
      for (const layer of layers) {
        await Promise.race([arrivals.get(layer.digest)?.promise, downloads]);
        await unpack(layer);
      }
    } finally {
      isOver = true;
      await settled;
    }
  }

  private async document<T>(digest: string): Promise<T> {
    const { found, blobs } = this;
    if (!(await blobs.has(digest))) {
      const atHand = digest === found.digest ? found.document : undefined;
      await blobs.put([atHand ?? (await found.manifest(digest))], digest);
    }
    return blobs.readJson<T>(digest);
  }
}
