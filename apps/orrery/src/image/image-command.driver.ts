import { existsSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { clusterLayout } from '@orrery/cluster/basics';
import { buildImage, busyboxFiles, type ImageRecipe, importArchive, storeArchive } from '@orrery/container-runtime';
import { normalizeImageReference } from '@orrery/cri';
import { findProgram, plain } from '@orrery/runtime';
import { lastStart } from '../clusters/last-start.driver.ts';
import { UsageError } from '../command-line/command-line.ts';
import { oneOf } from '../command-line/option-values.ts';
import { loadImages } from '../external-runtime/runtime-images.driver.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { type Engine, engines, withSavedImage } from './local-engines.driver.ts';

class MissingArchiveError extends Error {
  override readonly name = 'MissingArchiveError';
}

/** Makes an image from one static binary and hands it to the cluster's nodes. A busybox gets all its names and a shell as entrypoint. */
export async function imageBuild(root: string, reference: string, binary: string, terminal: Terminal): Promise<void> {
  const path = find(binary);
  const name = basename(path);
  const recipe: ImageRecipe =
    name === 'busybox'
      ? { reference, files: await busyboxFiles(path), command: ['sh'], env: { PATH: '/bin' } }
      : {
          reference,
          files: { [`/bin/${name}`]: { content: await readFile(path), mode: 0o755 } },
          entrypoint: [`/bin/${name}`],
          env: { PATH: '/bin' },
        };
  await storeArchive(buildImage(recipe), reference, clusterLayout(root).archives);
  await passOn(root, [normalizeImageReference(reference)]);
  terminal.result({ reference, binary: path }, `built ${reference} from ${path}`);
}

/** Hands images to the cluster's nodes. Each source is an archive, or the name of an image in a local engine. */
export async function imageLoad(
  root: string,
  sources: readonly string[],
  from: string | undefined,
  terminal: Terminal,
): Promise<void> {
  const chosen = from === undefined ? undefined : oneOf<Engine>('from', from, engines);
  const store = async (archive: string) => (await importArchive(archive, clusterLayout(root).archives)).references;
  const references: string[] = [];
  for (const source of sources) {
    if (!chosen && isArchive(source)) {
      if (!existsSync(source))
        throw new MissingArchiveError(`${resolve(source)} is not an image archive: there is no such file`);
      references.push(...(await store(resolve(source))));
      continue;
    }
    const saved = await withSavedImage(source, chosen ? [chosen] : engines, store);
    // Podman calls the images that it builds `localhost/NAME`.
    if (!saved.includes(normalizeImageReference(source)))
      terminal.note(`pods must name ${source} as ${plain(saved.join(' or '))}`);
    references.push(...saved);
  }
  await passOn(root, references);
  terminal.result({ references }, ...references.map((reference) => `loaded ${plain(reference)}`));
}

/** A file that is missing counts too, if its name can only be meant as one. */
function isArchive(source: string): boolean {
  return (
    /^[./]|\\|\.(tar|tgz|tar\.gz|tar\.zst)$/.test(source) ||
    statSync(source, { throwIfNoEntry: false })?.isFile() === true
  );
}

/** An external runtime does not read the cluster's archives. */
async function passOn(root: string, references: readonly string[]): Promise<void> {
  const { runtimeSocket } = lastStart(root) ?? {};
  if (runtimeSocket) await loadImages(runtimeSocket, clusterLayout(root).archives, references);
}

function find(binary: string): string {
  const found = findProgram(binary.includes('/') ? resolve(binary) : binary);
  if (found === undefined) throw new UsageError(`--binary ${binary}: there is no such executable file`);
  return found;
}
