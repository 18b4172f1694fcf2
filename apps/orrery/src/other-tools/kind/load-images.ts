import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { missingBinary } from '@orrery/cluster/image-mappings';
import { archiveReferences, ImageMappings } from '@orrery/container-runtime';
import { normalizeImageReference } from '@orrery/cri';
import { errorMessage } from '@orrery/runtime';
import type { ImageMapping } from '@orrery/service';
import { listed } from '../../command-line/option-values.ts';
import { imageLoad } from '../../commands/image/image-command.driver.ts';
import { requestMappings } from '../../commands/image/mapping-client.ts';
import { handOver } from '../../data-directory/folder-owner.driver.ts';
import { markImageLoaded } from '../../data-directory/loaded-images.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { readRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { forwardedResult } from '../../drivers/docker/forward-command.driver.ts';
import { archiveInput } from '../../nodes/images/archive-input.driver.ts';
import { quoted } from '../../terminal/quoted.ts';
import { type KindCall, KindError } from './kind-call.ts';
import { type KindCluster, usableKindCluster } from './kind-clusters.driver.ts';

export async function loadDockerImages(call: KindCall): Promise<void> {
  if (call.operands.length === 0) throw new KindError('a list of image names is required');
  const cluster = await targetOf(call);
  const images = [...new Set(call.operands)];
  const engine = process.env.KIND_EXPERIMENTAL_PROVIDER === 'podman' ? 'podman' : 'docker';
  if (!hasRealContainers(cluster)) {
    for (const image of images) await resolveImage(cluster, image, call);
    return;
  }
  const mapped = mappedAmong(images, cluster, call);
  const others = images.filter((image) => !mapped.includes(image));
  if (others.length > 0) await load(cluster, others, engine, call);
  for (const image of mapped) await loadIfBuilt(cluster, image, engine, call);
}

export async function loadImageArchives(call: KindCall): Promise<void> {
  if (call.operands.length === 0) throw new KindError('name of image archive is required');
  const cluster = await targetOf(call);
  const files = call.operands.map((file) => (file === '-' ? file : resolve(file)));
  const isReal = hasRealContainers(cluster);
  const images = isReal
    ? await load(cluster, files, undefined, call)
    : (await Promise.all(files.map((file) => archiveReferences(archiveInput(file, call.terminal))))).flat();
  for (const image of isReal ? mappedAmong(images, cluster, call) : images) await resolveImage(cluster, image, call);
}

async function targetOf({ name, flags, terminal }: KindCall): Promise<KindCluster> {
  const cluster = await usableKindCluster(name, `no nodes found for cluster "${name}"`, terminal);
  const chosen = listed(flags.nodes ?? '');
  const unknown = chosen.find((node) => !cluster.nodes.includes(node));
  if (unknown !== undefined) throw new KindError(`unknown node: "${unknown}"`);
  if (chosen.length > 0 && cluster.nodes.some((node) => !chosen.includes(node)))
    terminal.warn('--nodes is ignored: all nodes have the same images');
  return cluster;
}

function hasRealContainers({ layout }: KindCluster): boolean {
  return readRecord(layout.root).resolved?.containers === 'runc';
}

/** In a cluster with real containers. `--run` alone asks for simulated nodes. */
function mappedAmong(images: readonly string[], { name }: KindCluster, { script, terminal }: KindCall): string[] {
  const { mappings } = script.runChoice();
  if (mappings.length === 0) return [];
  if (script.flags.containers === 'runc') return images.filter((image) => mappingOf(image, mappings));
  terminal.warn(`--run is ignored: cluster "${name}" was created with real containers`);
  return [];
}

/** A mapped image need not have been built. */
async function loadIfBuilt(cluster: KindCluster, image: string, engine: string, call: KindCall): Promise<void> {
  await resolveImage(cluster, image, call);
  await load(cluster, [image], engine, call).catch((error: unknown) =>
    call.terminal.warn(`image "${image}" gets an empty root, unless a registry has it: ${errorMessage(error)}`),
  );
}

async function load(
  { layout }: KindCluster,
  sources: string[],
  engine: string | undefined,
  { terminal }: KindCall,
): Promise<string[]> {
  if (readRecord(layout.root).docker) {
    const command = { name: 'image load', flags: { from: engine }, operands: sources };
    const { references } = await forwardedResult<{ references: string[] }>(layout, command, terminal);
    for (const reference of references) terminal.note(`loaded ${reference}`);
    return references;
  }
  return imageLoad(layout.root, sources, engine, {
    ...terminal,
    result: (_, ...lines) => terminal.note(lines.join('\n')),
  });
}

/** Simulated nodes need only its name. This reports what the image's containers will do, and fails if their binary has not been built. */
async function resolveImage({ layout }: KindCluster, image: string, { script, terminal }: KindCall): Promise<void> {
  const current = () => mappingOf(image, readRunChoice(layout.root).mappings);
  const { mode, mappings } = script.runChoice();
  const wanted = mappingOf(image, mappings);
  // Suites reuse a cluster that a failed run has left, which may be older than the script's mapping.
  if (wanted && !isDeepStrictEqual(wanted, current()))
    await requestMappings(layout.adminSocket, { map: { mode, mappings: [wanted] } });
  const mapping = current();
  if (mapping === undefined) {
    markImageLoaded(layout.root, image);
    handOver(layout.root);
    const remedy = `"orrery kind DIR --run ${image}=BINARY" runs a local binary instead`;
    return terminal.warn(`containers of image "${image}" will be simulated; ${remedy}`);
  }
  const problem = missingBinary(mapping);
  if (problem !== undefined) throw new KindError(`image: "${image}" not present locally: ${problem}`);
  terminal.note(`Image: "${image}" runs ${mapping.command.map(quoted).join(' ')} on all nodes.`);
}

/** Throws for an invalid name. */
function mappingOf(image: string, mappings: readonly ImageMapping[]): ImageMapping | undefined {
  const index = new ImageMappings<ImageMapping>();
  for (const mapping of mappings) index.set(mapping.image, mapping);
  return index.find(normalizeImageReference(image));
}
