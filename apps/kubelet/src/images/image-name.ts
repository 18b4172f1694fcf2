import { tryParseImageReference } from '@orrery/cri';

/** The reference with the tag that is meant where none is given: `:latest`. */
export function withDefaultTag(image: string): string {
  if (image.includes('@')) return image;
  const lastPart = image.slice(image.lastIndexOf('/') + 1);
  return lastPart.includes(':') ? image : `${image}:latest`;
}

/** Why the text names no image, in upstream's words; `undefined` where it does. */
export function nameProblem(image: string): string | undefined {
  if (tryParseImageReference(image)) return undefined;
  const hint = tryParseImageReference(image.toLowerCase()) ? ': repository name must be lowercase' : '';
  return `Failed to apply default image tag "${image}": couldn't parse image name "${image}": invalid reference format${hint}`;
}
