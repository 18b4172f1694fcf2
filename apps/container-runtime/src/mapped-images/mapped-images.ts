import { normalizeImageReference } from '@orrery/cri';
import { BoundedMap, errorMessage } from '@orrery/runtime';
import type { ImageRecord, Images, ImageUsage, PullRequest } from '../cri-service/images.ts';

/** Stands for a mapped image that was never built. Its user is that of distroless images, so `runAsNonRoot` holds. */
export const emptyImage: ImageRecord = {
  id: `sha256:${'0'.repeat(64)}`,
  repoTags: [],
  repoDigests: [],
  sizeBytes: 1,
  user: '65532:65532',
};

const missingMax = 1024;

/** A node's images, and the empty one for each mapped image that cannot be pulled. */
export class MappedImages implements Images {
  /** Why each pull failed. */
  private readonly missing = new BoundedMap<string, string>(missingMax);

  constructor(
    private readonly images: Images,
    private readonly isMapped: (image: string) => boolean,
    /** Such an image is never pulled. */
    private readonly isSupervised: (image: string) => boolean,
  ) {}

  get folder(): string {
    return this.images.folder;
  }

  whyMissing(reference: string): string | undefined {
    return this.isMapped(reference) ? this.missing.get(normalizeImageReference(reference)) : undefined;
  }

  async find(reference: string): Promise<ImageRecord | undefined> {
    if (this.isSupervised(reference)) return emptyImage;
    return (await this.images.find(reference)) ?? (this.whyMissing(reference) ? emptyImage : undefined);
  }

  async pull(request: PullRequest): Promise<ImageRecord> {
    try {
      return await this.images.pull(request);
    } catch (error) {
      if (!this.isMapped(request.reference)) throw error;
      this.missing.set(normalizeImageReference(request.reference), errorMessage(error));
      return emptyImage;
    }
  }

  list(): Promise<readonly ImageRecord[]> {
    return this.images.list();
  }

  remove(reference: string, how?: 'untag'): Promise<void> {
    return this.images.remove(reference, how);
  }

  usage(): Promise<ImageUsage> {
    return this.images.usage();
  }
}
