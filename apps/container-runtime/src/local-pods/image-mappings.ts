import { formatImageReference, type ImageReference, tryParseImageReference } from '@orrery/cri';

/** A mapping was rejected. The message is for users. */
export class ImageMappingError extends Error {
  override readonly name = 'ImageMappingError';
}

const mappingsMax = 256;

/** Which images run a local binary. Two spellings of one image are one entry. */
export class ImageMappings<T> {
  private readonly byImage = new Map<string, T>();

  get size(): number {
    return this.byImage.size;
  }

  get all(): T[] {
    return [...this.byImage.values()];
  }

  /** The mapping of exactly this image. Throws `ImageMappingError`. */
  get(image: string): T | undefined {
    return this.byImage.get(keyOf(image));
  }

  /** Replaces the mapping of the same image. Throws `ImageMappingError`. */
  set(image: string, mapping: T): void {
    const key = keyOf(image);
    if (this.byImage.size >= mappingsMax && !this.byImage.has(key))
      throw new ImageMappingError(`at most ${mappingsMax} images can be mapped`);
    this.byImage.set(key, mapping);
  }

  /** False if there was none. Throws `ImageMappingError`. */
  delete(image: string): boolean {
    return this.byImage.delete(keyOf(image));
  }

  /** The most specific mapping for a container's image: by digest, then by tag, then by repository. */
  find(image: string): T | undefined {
    const reference = this.byImage.size > 0 ? tryParseImageReference(image) : undefined;
    if (!reference) return undefined;
    const { tag, digest } = reference;
    const by = (part: Partial<ImageReference>) =>
      this.byImage.get(formatImageReference({ ...reference, tag: undefined, digest: undefined, ...part }));
    return (digest && by({ digest })) || by({ tag }) || by({});
  }
}

function keyOf(image: string): string {
  const reference = tryParseImageReference(image);
  if (!reference) throw new ImageMappingError(`${JSON.stringify(image)} is not a valid image reference`);
  const isByTag = reference.digest === undefined && image.endsWith(`:${reference.tag}`);
  return formatImageReference({ ...reference, tag: isByTag ? reference.tag : undefined });
}
