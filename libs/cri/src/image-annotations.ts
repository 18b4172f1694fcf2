import { normalizeImageReference } from './image-reference.ts';

/** Annotations of an `ImageSpec` that only Orrery's runtime knows. Their values are ignored. */
export const imageAnnotations = {
  /** PullImage unpacks the loaded image, and sends no request to a registry. */
  loadedOnly: 'orrery.dev/loaded-only',
  /** RemoveImage removes only that name, and the image with its last name. */
  untag: 'orrery.dev/untag',
} as const;

/** In an image's status: the last pull of `reference` fell back to this loaded image. The value says why. */
export function fallbackAnnotation(reference: string): string {
  return `orrery.dev/fallback:${normalizeImageReference(reference)}`;
}
