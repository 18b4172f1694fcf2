import { forEachBounded } from '@orrery/runtime';
import type { BlobStore } from './blob-store.driver.ts';
import { type Descriptor, findLoadedManifest, findManifest, type ImageManifest } from './image-manifest.ts';
import type { FoundImage } from './image-source.ts';

/** containerd's `max_concurrent_downloads`. */
const downloadsMax = 3;

/** Brings the parts of one image into the blob store. What is there already is not requested. */
export class ImageDownload {
  constructor(
    private readonly found: FoundImage,
    private readonly blobs: BlobStore,
  ) {}

  /** The manifest for this machine. `digest`: of that manifest or of its index. */
  manifest(digest = this.found.digest): Promise<{ digest: string; document: ImageManifest }> {
    return (this.found.fromRegistry ? findManifest : findLoadedManifest)(digest, (of) => this.document(of));
  }

  async blob({ digest, size, urls }: Descriptor): Promise<void> {
    if (!(await this.blobs.has(digest))) await this.blobs.put(this.found.blob(digest, size, urls), digest);
  }

  /** Where a layer is when `unpack` is called for it. */
  fileOf(digest: string): string {
    return this.found.fileOf?.(digest) ?? this.blobs.pathOf(digest);
  }

  /** Downloads three layers at once, and meanwhile calls `unpack` for each in their order. No download runs on after it has settled. */
  async layers<Layer extends Descriptor>(
    layers: readonly Layer[],
    unpack: (layer: Layer) => Promise<void>,
  ): Promise<void> {
    const arrivals = new Map(layers.map((layer) => [layer.digest, { layer, ...Promise.withResolvers<void>() }]));
    let isOver = false;
    const downloads = forEachBounded(arrivals.values(), downloadsMax, async ({ layer, resolve }) => {
      if (!isOver) resolve(this.found.fileOf ? undefined : await this.blob(layer));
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
