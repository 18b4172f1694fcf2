import { parseImageReference } from '@orrery/cri';

/** The reference with the tag that is meant where none is given: `:latest`. */
export function withDefaultTag(image: string): string {
  if (image.includes('@')) return image;
  const lastPart = image.slice(image.lastIndexOf('/') + 1);
  return lastPart.includes(':') ? image : `${image}:latest`;
}

/** Why the text names no image, in upstream's words; `undefined` where it does. */
export function nameProblem(image: string): string | undefined {
  if (isReference(image)) return undefined;
  const hint = isReference(image.toLowerCase()) ? ': repository name must be lowercase' : '';
  return `Failed to apply default image tag "${image}": couldn't parse image name "${image}": invalid reference format${hint}`;
}

function isReference(text: string): boolean {
  try {
    parseImageReference(text);
    return true;
  } catch {
    return false;
  }
}
