import { readFile } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { clusterLayout } from '@orrery/cluster/basics';
import { buildImage, busyboxFiles, type ImageRecipe, importArchive, storeArchive } from '@orrery/container-runtime';
import { findProgram, plain } from '@orrery/runtime';
import { UsageError } from '../command-line/command-line.ts';
import type { Terminal } from '../terminal/terminal.ts';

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
  terminal.result({ reference, binary: path }, `built ${reference} from ${path}`);
}

/** Hands an image archive to the cluster's nodes. */
export async function imageLoad(root: string, archive: string, terminal: Terminal): Promise<void> {
  const { references } = await importArchive(resolve(archive), clusterLayout(root).archives);
  terminal.result({ references }, ...references.map((reference) => `loaded ${plain(reference)}`));
}

function find(binary: string): string {
  const found = findProgram(binary.includes('/') ? resolve(binary) : binary);
  if (found === undefined) throw new UsageError(`--binary ${binary}: there is no such executable file`);
  return found;
}
