import { readFile } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { clusterLayout, UsageError } from '@orrery/cluster/basics';
import {
  buildImage,
  busyboxFiles,
  type ImageRecipe,
  importArchive,
  storeArchive,
  storeWholeArchive,
} from '@orrery/container-runtime';
import { normalizeImageReference } from '@orrery/cri';
import { errorMessage, findProgram, plain } from '@orrery/runtime';
import { handOver } from '../../data-directory/folder-owner.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { loadImages } from '../../nodes/external-runtime/runtime-images.driver.ts';
import { archiveInput, isArchive } from '../../nodes/images/archive-input.driver.ts';
import { chosenEngines, withSavedImage } from '../../nodes/images/local-engines.driver.ts';
import { requestOfNode, runningNodes } from '../../nodes/images/node-images.ts';
import { noteChanges, shareChanges } from '../../nodes/images/share-images.ts';
import type { Terminal } from '../../terminal/terminal.ts';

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
  const store = async (archive: string) =>
    (await importArchive(archiveInput(archive, terminal), clusterLayout(root).archives)).references;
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

/** Resolves when the running nodes have the images. Others unpack them when a pod needs them. */
async function passOn(root: string, references: readonly string[], terminal: Terminal): Promise<void> {
  await noteChanges(root, references, false);
  handOver(root);
  await passToOwnNodes(root, references, terminal);
  await shareChanges(root, references, terminal);
}

async function passToOwnNodes(root: string, references: readonly string[], terminal: Terminal): Promise<void> {
  const { archives, adminSocket } = clusterLayout(root);
  const { runtimeSocket } = readRecord(root).resolved ?? {};
  // An external runtime does not read the cluster's archives.
  if (runtimeSocket) return loadImages(runtimeSocket, archives, references);
  const nodes = await runningNodes(adminSocket);
  for (const reference of references) {
    if (nodes === 'earlierRelease') await storeWholeArchive(reference, archives);
    else await unpackOn(nodes ?? [], adminSocket, reference, terminal);
  }
}

/** One after the other: the first node unpacks the layers for all. */
async function unpackOn(
  nodes: readonly string[],
  adminSocket: string,
  image: string,
  terminal: Terminal,
): Promise<void> {
  for (const [at, node] of nodes.entries()) {
    terminal.progress(`unpacking ${image} on ${node} (${at + 1} of ${nodes.length})`);
    await requestOfNode(adminSocket, { kind: 'unpack', node, image }).catch((error: unknown) =>
      terminal.warn(`${image} is not present on ${node}: ${errorMessage(error)}`),
    );
  }
}

function find(binary: string): string {
  const found = findProgram(binary.includes('/') ? resolve(binary) : binary);
  if (found === undefined) throw new UsageError(`--binary ${binary}: there is no such executable file`);
  return found;
}
