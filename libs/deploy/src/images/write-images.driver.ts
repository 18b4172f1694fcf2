import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buildImages, type ImageRecipe } from '@orrery/container-runtime';
import { writeDockerfiles } from './dockerfiles.driver.ts';
import { pushImages } from './push-images.driver.ts';

export interface ImageOutputs {
  /** The path of the archive. */
  readonly target: string;
  /** Also push them there. */
  readonly registry?: string | undefined;
  /** Also write equivalent Dockerfiles into this directory. */
  readonly dockerfiles?: string | undefined;
}

/** Builds the images into one archive, without a daemon. */
export function writeImages(
  recipes: ImageRecipe[],
  { target, registry, dockerfiles }: ImageOutputs,
  report: (text: string) => void,
): void {
  const archive = buildImages(recipes);
  mkdirSync(dirname(target), { recursive: true });
  writeFileSync(target, archive);
  const references = recipes.map(({ reference }) => reference);
  report(`${target} (${Math.round(archive.length / 1e6)} MB):\n  ${references.join('\n  ')}`);

  if (dockerfiles !== undefined) unpacked(target, (layout) => writeDockerfiles(layout, dockerfiles));
  if (registry !== undefined) unpacked(target, (layout) => pushImages(layout, references, registry, report));
}

function unpacked(archive: string, use: (layout: string) => void): void {
  using layout = mkdtempDisposableSync(join(tmpdir(), 'orrery-images-'));
  execFileSync('tar', ['--extract', '--force-local', `--file=${archive}`, `--directory=${layout.path}`]);
  use(layout.path);
}
