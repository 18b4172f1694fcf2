import type { Cri } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import type { Clock, Milliseconds } from '@orrery/runtime';
import { imageSpec } from '../cri/cri-values.ts';

export interface ImagePolicy {
  /** A disk that is so full is brought down to `lowPercent`. 100: never. */
  readonly highPercent: number;
  readonly lowPercent: number;
  /** An image is kept at least so long: its container may be about to start. */
  readonly ageMin: Milliseconds;
  /** An image that was not used for so long goes in any case. 0: never. */
  readonly unusedMax: Milliseconds;
}

interface Seen {
  readonly image: cri.Image;
  readonly firstAt: Milliseconds;
  readonly usedAt: Milliseconds;
}

/** Removes images that no container uses, those unused for longest first. */
export class ImageCollector {
  private seen = new Map<string, Seen>();

  constructor(
    private readonly cri: Cri,
    private readonly clock: Clock,
    private readonly policy: ImagePolicy,
    private readonly onRemoved: (imageId: string) => Promise<void>,
  ) {}

  /** One round, for the disk that the images are on. */
  async collect({ capacityBytes, availableBytes }: { capacityBytes: number; availableBytes: number }): Promise<void> {
    const { highPercent, lowPercent } = this.policy;
    const over = (percent: number) => capacityBytes - availableBytes - (capacityBytes * percent) / 100;
    await this.free(highPercent < 100 && over(highPercent) >= 0 ? over(lowPercent) : 0);
  }

  /** For a node that would otherwise evict pods. */
  removeUnused(): Promise<void> {
    return this.free(Number.POSITIVE_INFINITY);
  }

  private async free(bytes: number): Promise<void> {
    const { ageMin, unusedMax } = this.policy;
    const now = this.clock.now();
    let wanted = bytes;
    for (const { image, firstAt, usedAt } of await this.unused(now)) {
      const isStale = unusedMax > 0 && now - usedAt > unusedMax;
      if (now - firstAt < ageMin || (wanted <= 0 && !isStale)) continue;
      await this.cri.removeImage({ image: imageSpec(image.id) });
      await this.onRemoved(image.id);
      this.seen.delete(image.id);
      wanted -= Number(image.size);
    }
  }

  private async unused(now: Milliseconds): Promise<Seen[]> {
    const { images } = await this.cri.listImages({ filter: undefined });
    const used = await this.usedNames();
    const isUsed = ({ id, repoDigests, pinned }: cri.Image) =>
      pinned || [id, ...repoDigests].some((name) => used.has(name));
    const all = images.map((image) => {
      const { firstAt = now, usedAt = now } = this.seen.get(image.id) ?? {};
      return { image, firstAt, usedAt: isUsed(image) ? now : usedAt };
    });
    this.seen = new Map(all.map((one) => [one.image.id, one]));
    return all.filter(({ image }) => !isUsed(image)).sort((a, b) => a.usedAt - b.usedAt);
  }

  /** Of containers and of their image volumes. */
  private async usedNames(): Promise<Set<string | undefined>> {
    const names = new Set<string | undefined>();
    for (const { id, imageId, imageRef } of (await this.cri.listContainers({ filter: undefined })).containers) {
      names.add(imageId).add(imageRef);
      const answer = await this.cri.containerStatus({ containerId: id, verbose: false }).catch(() => undefined);
      for (const { image } of answer?.status?.mounts ?? []) names.add(image?.image);
    }
    return names;
  }
}
