import { readFile } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { clusterLayout, UsageError } from '@orrery/cluster/basics';
import {
  buildImage,
  busyboxFiles,
  type ImageCheck,
  type ImageRecipe,
  importArchive,
  platformWarning,
  storeArchive,
  UnusableImageError,
} from '@orrery/container-runtime';
import { normalizeImageReference } from '@orrery/cri';
import { findProgram, plain } from '@orrery/runtime';
import { archiveInput, isArchive } from '../../nodes/images/archive-input.driver.ts';
import { chosenEngines, withSavedImage } from '../../nodes/images/local-engines.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { passOn } from './pass-on.driver.ts';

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
  await passOn(root, [normalizeImageReference(reference)], terminal);
  terminal.result({ reference, binary: path }, `built ${reference} from ${path}`);
}

/** Hands images to the cluster's nodes. Each source is an archive, or the name of an image in a local engine. Resolves with their references. */
export async function imageLoad(
  root: string,
  sources: readonly string[],
  from: string | undefined,
  terminal: Terminal,
): Promise<string[]> {
  const engines = chosenEngines(from);
  const check: ImageCheck = (reference, config) => {
    if (!config) throw new UnusableImageError(plain(reference));
    const warning = platformWarning(reference, config);
    if (warning) terminal.warn(warning);
  };
  const store = async (archive: string) =>
    (await importArchive(archiveInput(archive, terminal), clusterLayout(root).archives, check)).references;
  const references: string[] = [];
  for (const source of sources) {
    if (from === undefined && isArchive(source)) {
      references.push(...(await store(source)));
      continue;
    }
    terminal.progress(`saving ${source}`);
    const saved = await withSavedImage(source, engines, store);
    // Podman calls the images that it builds `localhost/NAME`.
    if (!saved.includes(normalizeImageReference(source)))
      terminal.note(`pods must name ${source} as ${plain(saved.join(' or '))}`);
    references.push(...saved);
  }
  await passOn(root, references, terminal);
  terminal.result({ references }, ...references.map((reference) => `loaded ${plain(reference)}`));
  return references;
}

function find(binary: string): string {
  const found = findProgram(binary.includes('/') ? resolve(binary) : binary);
  if (found === undefined) throw new UsageError(`--binary ${binary}: there is no such executable file`);
  return found;
}
