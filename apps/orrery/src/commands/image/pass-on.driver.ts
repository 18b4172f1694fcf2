import { clusterLayout } from '@orrery/cluster/basics';
import { errorMessage, plain } from '@orrery/runtime';
import { handOver } from '../../data-directory/folder-owner.driver.ts';
import { fullDiskIn } from '../../data-directory/free-space.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { loadImages } from '../../nodes/external-runtime/runtime-images.driver.ts';
import { imagesOfNode, requestOfNode, runningNodes } from '../../nodes/images/node-images.ts';
import { noteChanges, shareChanges } from '../../nodes/images/share-images.ts';
import { CommandError, type Terminal } from '../../terminal/terminal.ts';

/** Resolves when the reachable nodes have the stored images. Others unpack them when a pod needs them. Throws `CommandError` after trying all. */
export async function passOn(root: string, references: readonly string[], terminal: Terminal): Promise<void> {
  await noteChanges(root, references, false);
  handOver(root);
  const failures = await passToOwnNodes(root, references, terminal);
  failures.push(...(await shareChanges(root, references, terminal)));
  if (failures.length > 0) throw new CommandError(failures.concat(fullDiskIn(root) ?? []).join('\n'));
}

async function passToOwnNodes(root: string, references: readonly string[], terminal: Terminal): Promise<string[]> {
  const { archives, adminSocket } = clusterLayout(root);
  const { runtimeSocket } = readRecord(root).resolved ?? {};
  // An external runtime does not read the cluster's archives.
  if (runtimeSocket) return loadImages(runtimeSocket, archives, references).then(() => []);
  const nodes = await runningNodes(adminSocket);
  const failures: string[] = [];
  for (const reference of references) failures.push(...(await unpackOn(nodes ?? [], adminSocket, reference, terminal)));
  return failures;
}

/** One after the other: the first node unpacks the layers for all. Resolves with the failures of those that respond. */
async function unpackOn(
  nodes: readonly string[],
  adminSocket: string,
  image: string,
  terminal: Terminal,
): Promise<string[]> {
  const failures: string[] = [];
  for (const [at, node] of nodes.entries()) {
    terminal.progress(`unpacking ${image} on ${node} (${at + 1} of ${nodes.length})`);
    await requestOfNode(adminSocket, { kind: 'unpack', node, image }).catch(async (error: unknown) => {
      const problem = plain(`${image} is not present on ${node}: ${errorMessage(error)}`);
      const [listed] = await Promise.allSettled([imagesOfNode(adminSocket, node)]);
      if (listed.status === 'fulfilled') failures.push(problem);
      else terminal.warn(`${problem}; the node is unreachable, and unpacks the image when a pod needs it`);
    });
  }
  return failures;
}
