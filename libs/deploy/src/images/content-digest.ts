import { createHash, hash } from 'node:crypto';
import type { ImageRecipe } from '@orrery/container-runtime';

/** Images share their large layers. */
const layerDigests = new WeakMap<ImageRecipe['files'], string>();

/** Of an image's files and settings, without its name. */
export function contentDigest({ baseLayers = [], files, ...settings }: Omit<ImageRecipe, 'reference'>): string {
  const layers = [...baseLayers, files].map((layer) => layerDigests.getOrInsertComputed(layer, layerDigest));
  return hash('sha256', JSON.stringify([layers, settings]));
}

function layerDigest(files: ImageRecipe['files']): string {
  const digest = createHash('sha256');
  for (const [path, file] of Object.entries(files).sort(([a], [b]) => (a < b ? -1 : 1)))
    digest.update(
      JSON.stringify([path, 'content' in file ? { ...file, content: hash('sha256', file.content) } : file]),
    );
  return digest.digest('hex');
}
