import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { normalizeImageReference } from '@orrery/cri';

/** From now on the cluster's simulated nodes have the image, which `imagePullPolicy: Never` requires. */
export function markImageLoaded(root: string, image: string): void {
  const file = fileOf(root, image);
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  writeFileSync(file, `${image}\n`, { mode: 0o600 });
}

export function isImageLoaded(root: string, image: string): boolean {
  return existsSync(fileOf(root, image));
}

/** One file for each image, because suites load them concurrently. */
function fileOf(root: string, image: string): string {
  return join(root, 'loaded-images', createHash('sha256').update(normalizeImageReference(image)).digest('hex'));
}
