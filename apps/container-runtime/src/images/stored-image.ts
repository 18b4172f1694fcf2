import type { ImageRecord } from '../cri-service/images.ts';

/** An entry of a node's `images.json`. Lists of earlier releases lack the optional fields. */
export interface StoredImage extends ImageRecord {
  readonly manifestDigest: string;
  /** What its source called it: the digest of an index where it has images for several machines. */
  readonly sourceDigest?: string;
  readonly layers: readonly string[];
  readonly isRetired?: boolean;
  /** The references under which it was loaded, also those that a later build has taken. */
  readonly loadedAs?: readonly string[];
  /** Reference → the time of the load that the registry's image has replaced. Only a later load takes the reference back. */
  readonly pulledOver?: Readonly<Record<string, number>>;
}

/** How an image has come to the node under a reference. */
export type Origin =
  | { readonly kind: 'loaded'; readonly fallbackReason?: string }
  | { readonly kind: 'pulled'; readonly overLoadAt?: number };

export function withOrigin(image: StoredImage, reference: string, origin: Origin): StoredImage {
  const loadedAs = (image.loadedAs ?? []).filter((name) => name !== reference);
  const pulledOver = withEntry(image.pulledOver, reference, origin.kind === 'pulled' ? origin.overLoadAt : undefined);
  if (origin.kind === 'pulled')
    return { ...image, loadedAs, pulledOver, fallbacks: withEntry(image.fallbacks, reference, undefined) };
  const fallbacks = withEntry(image.fallbacks, reference, origin.fallbackReason ?? image.fallbacks?.[reference]);
  return { ...image, loadedAs: [...loadedAs, reference], pulledOver, fallbacks };
}

export function withoutName(image: StoredImage, reference: string): StoredImage {
  const others = (names: readonly string[]) => names.filter((name) => name !== reference);
  return {
    ...withOrigin(image, reference, { kind: 'pulled' }),
    repoTags: others(image.repoTags),
    repoDigests: others(image.repoDigests),
  };
}

export function sourceOf({ sourceDigest, manifestDigest }: StoredImage): string {
  return sourceDigest ?? manifestDigest;
}

function withEntry<T>(entries: Readonly<Record<string, T>> = {}, key: string, value: T | undefined): Record<string, T> {
  const { [key]: _, ...others } = entries;
  return value === undefined ? others : { ...others, [key]: value };
}
