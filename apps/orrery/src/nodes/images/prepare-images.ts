import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { ClusterLayout } from '@orrery/cluster/basics';
import { buildImage, busyboxFiles, readNodeOptions, storeArchive } from '@orrery/container-runtime';
import { helloImages, machineProgramFiles } from '@orrery/deploy';
import { FileDisk, findProgram } from '@orrery/runtime';
import type { Terminal } from '../../terminal/terminal.ts';

/** Beside the archives: what they were built from. */
const stampFile = 'hello.stamp';

/** The images of the example, from the machine's own busybox and curl, so that the first session needs no registry. */
export async function ensureExampleImages(layout: ClusterLayout): Promise<void> {
  const [busybox, curl] = await Promise.all([
    busyboxFiles(findProgram('busybox')),
    machineProgramFiles('/usr/bin/curl'),
  ]);
  const programs = { ...busybox, ...curl };
  const sums = Object.values(programs).flatMap((file) => ('content' in file ? crc32(file.content) : []));
  const stamp = Buffer.from(JSON.stringify([sums, helloImages({})]));
  const folder = new FileDisk(layout.archives);
  const before = await folder.readFile(stampFile);
  if (before && stamp.equals(before)) return;
  await Promise.all(
    helloImages(programs).map((recipe) => storeArchive(buildImage(recipe), recipe.reference, layout.archives)),
  );
  await folder.writeFile(stampFile, stamp);
}

/** Prints the wrong values in `container-runtime.json`. The file need not exist, and the nodes report one that they cannot start with. */
export async function warnOfRuntimeOptions(root: string, terminal: Terminal): Promise<void> {
  const warn = (problem: string) => terminal.warn(problem);
  await readNodeOptions(join(root, 'container-runtime.json'), warn).catch(() => undefined);
}
