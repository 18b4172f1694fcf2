import { existsSync } from 'node:fs';
import { clusterLayout, UsageError } from '@orrery/cluster/basics';
import { LoadedImages } from '@orrery/container-runtime';
import { normalizeImageReference } from '@orrery/cri';
import { errorMessage, plain } from '@orrery/runtime';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import type { OtherHost } from '../../channels/hosts/other-host.driver.ts';
import { handOver } from '../../data-directory/folder-owner.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { imagesOfNode, requestOfNode, runningNodes } from '../../nodes/images/node-images.ts';
import { noteChanges, shareChanges } from '../../nodes/images/share-images.ts';
import { table } from '../../terminal/table.ts';
import { CommandError, type Terminal } from '../../terminal/terminal.ts';

/** One image under one name. */
interface ListedImage {
  /** Missing for a build that a later one has replaced. */
  readonly reference?: string;
  readonly id?: string;
  readonly sizeBytes?: number;
  readonly isLoaded: boolean;
  /** The running nodes that have unpacked it. */
  readonly nodes: string[];
}

export async function imageList(root: string, terminal: Terminal): Promise<void> {
  const { images } = await survey(root, terminal);
  const rows = images.map(({ reference = '<none>', id, sizeBytes, isLoaded, nodes }) => [
    reference,
    id?.replace('sha256:', '').slice(0, 12) ?? '<none>',
    sizeBytes === undefined ? '<none>' : `${(sizeBytes / 2 ** 20).toFixed(1)} MiB`,
    isLoaded ? 'yes' : 'no',
    nodes.join(',') || '<none>',
  ]);
  const text = table(['IMAGE', 'ID', 'SIZE', 'LOADED', 'NODES'], rows, terminal.paint);
  terminal.result({ images }, rows.length > 0 ? text : 'there are no images; orrery image load adds one');
}

/** Removes nothing unless every operand names an image. */
export async function imageRemove(root: string, operands: readonly string[], terminal: Terminal): Promise<void> {
  const { archives, adminSocket } = clusterLayout(root);
  const { images, nodes } = await survey(root, terminal);
  const chosen = operands.flatMap((operand) => matching(operand, images));
  const names = [...new Set(chosen.map(({ reference, id = '' }) => reference ?? id))];
  const failures: string[] = [];
  const hosts = new ClusterHosts(root);
  const loaded = chosen.flatMap(({ reference, isLoaded }) => (isLoaded && reference) || []);
  await noteChanges(root, loaded, true);
  for (const image of names) {
    const rows = chosen.filter(({ reference, id }) => (reference ?? id) === image);
    const isLoaded = rows.some((row) => row.isLoaded);
    terminal.progress(`removing ${image}`);
    if (isLoaded) await new LoadedImages(archives).remove(image);
    // Any node may have earlier builds of a loaded image.
    for (const node of isLoaded ? nodes : rows.flatMap((row) => row.nodes))
      await requestOfNode(hosts.other(node) ?? adminSocket, { kind: 'remove', node, image }).catch((error: unknown) =>
        failures.push(`${image} is still on ${node}: ${errorMessage(error)}`),
      );
  }
  handOver(root);
  for (const failure of await shareChanges(root, loaded, terminal)) terminal.warn(failure);
  if (failures.length > 0) throw new CommandError(failures.join('\n  '));
  terminal.result({ removed: names }, ...names.map((name) => `removed ${plain(name)}`));
}

function matching(operand: string, images: readonly ListedImage[]): ListedImage[] {
  const digits = /^(?:sha256:)?([a-f0-9]{12,64})$/.exec(operand)?.[1];
  const name = digits === undefined ? normalizeImageReference(operand) : undefined;
  const found = images.filter(({ reference, id }) =>
    digits ? id?.startsWith(`sha256:${digits}`) : reference === name,
  );
  if (found.length === 0) throw new CommandError(`there is no image ${operand}; orrery image list shows the images`);
  return found;
}

async function survey(root: string, terminal: Terminal): Promise<{ images: ListedImage[]; nodes: string[] }> {
  const { archives, adminSocket } = clusterLayout(root);
  if (!existsSync(root)) throw new UsageError(`there is no cluster in ${root}; orrery list shows the clusters`);
  const loaded = await new LoadedImages(archives).list();
  const images = loaded.map((image): ListedImage => ({ ...image, isLoaded: true, nodes: [] }));
  const nodes = await reachableNodes(root, terminal);
  const others = nodes.length > 0 ? new ClusterHosts(root).others() : [];
  const listOf = async (node: string, launcher: string | OtherHost) => ({
    node,
    ofNode: await imagesOfNode(launcher, node).catch((error: unknown) => {
      terminal.warn(`the images of ${node} are unknown: ${errorMessage(error)}`);
      return [];
    }),
  });
  const lists = [...nodes.map((node) => listOf(node, adminSocket)), ...others.map((host) => listOf(host.node, host))];
  for (const { node, ofNode } of await Promise.all(lists)) {
    for (const { id, references, sizeBytes } of ofNode)
      for (const reference of references.length > 0 ? references : [undefined]) {
        const known = images.find((image) => image.id === id && image.reference === reference);
        if (known) known.nodes.push(node);
        else images.push({ reference, id, sizeBytes, isLoaded: false, nodes: [node] });
      }
  }
  return { images: images.sort((a, b) => ((a.reference ?? '~') < (b.reference ?? '~') ? -1 : 1)), nodes };
}

/** Says why, where the nodes' own images are left out. */
async function reachableNodes(root: string, terminal: Terminal): Promise<string[]> {
  const { containers, runtimeSocket } = readRecord(root).resolved ?? {};
  if (containers !== 'runc') return [];
  const nodes = runtimeSocket ? undefined : await runningNodes(clusterLayout(root).adminSocket);
  if (nodes) return nodes;
  if (runtimeSocket) terminal.warn("this covers only loaded images; crictl manages the external runtime's copies");
  else
    terminal.warn(
      'this covers only loaded images, because the cluster is not running; its nodes follow at their next start',
    );
  return [];
}
