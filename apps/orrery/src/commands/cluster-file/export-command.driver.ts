import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { isNotFound } from '@orrery/api/objects';
import { type ClusterSpec, UsageError } from '@orrery/cluster/basics';
import { archiveOfImage, findPortableImages } from '@orrery/container-runtime';
import { isSealed, type Snapshot, SnapshotStore, sealSnapshot } from '@orrery/control';
import { VolumeDirectory } from '@orrery/kubelet';
import { FileDisk } from '@orrery/runtime';
import type { Call, Values } from '../../command-line/command.ts';
import { nodesOf } from '../../data-directory/cluster-record.ts';
import { explainingDenial } from '../../data-directory/folder-owner.driver.ts';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { isImageLoaded } from '../../data-directory/loaded-images.driver.ts';
import { requiredOptions } from '../../data-directory/record-file.driver.ts';
import { localPodsDirectory, readRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { snapshotVault } from '../../data-directory/snapshot-vault.driver.ts';
import { lastSpec } from '../../data-directory/stored-spec.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';
import { checkOutput, writePrivately } from '../../host/private-output.driver.ts';
import { unsavedVolumes } from '../../nodes/volume-data/unsaved-volumes.ts';
import { copyFolder } from '../../nodes/volume-data/volume-places.ts';
import type { ResolvedOptions } from '../../options/up-options.ts';
import { sizeText, withProgress } from '../../terminal/with-progress.ts';
import type { exportFlags } from '../control/control-flags.ts';
import { ClusterFileError, encodeFile, type Section, tooLarge } from './file-format.ts';
import { type FileManifest, fileSpec, objectsBytesMax } from './file-manifest.ts';
import { packTrees } from './tree-tar.driver.ts';
import { usedImages } from './used-images.ts';

/** Writes a saved snapshot to a file. It only reads the data directory, so the cluster may be running or stopped. */
export async function exportSnapshot({
  values,
  operands: [name = '', file = ''],
  terminal,
}: Call<typeof exportFlags>): Promise<void> {
  const cluster = chosenCluster(values);
  const path = file === '-' ? undefined : resolve(file);
  if (path) checkOutput(path, values.force);
  else if (process.stdout.isTTY) throw new UsageError('standard output is a terminal; name a file, or use a pipe');
  const { manifest, snapshot, sections, warnings, isEncrypted } = await planExport(cluster, name, values).catch(
    explainingDenial(cluster.root),
  );
  for (const warning of warnings) terminal.warn(warning);
  let bytes = 0;
  async function* content(): AsyncGenerator<Uint8Array> {
    for await (const frame of encodeFile(sections)) {
      bytes += frame.length;
      yield frame;
    }
  }
  const writing = path ? writePrivately(path, content()) : pipeline(content, process.stdout, { end: false });
  await withProgress(terminal, async () => `exporting ${name}: ${sizeText(bytes)} written`, writing);
  const state = isEncrypted
    ? 'is encrypted as storage is, so orrery up --from needs the same --encryption-provider-config; --decrypt exports plain text'
    : "contains the cluster's Secrets in plain text; keep it private";
  terminal.warn(`${path ? file : 'the output'} ${state}`);
  if (!path) return;
  const { images, unpacked, archived } = manifest;
  const included = [...unpacked.flatMap(({ references }) => references), ...archived];
  const parts = [
    `${snapshot.objects.length} objects`,
    snapshot.volumes && 'the volumes',
    values.images && `${included.length} image${included.length === 1 ? '' : 's'}`,
  ];
  terminal.result(
    {
      name,
      file: path,
      bytes,
      objects: snapshot.objects.length,
      volumes: Boolean(snapshot.volumes),
      encrypted: isEncrypted,
      images: images.map((image) => ({ ...image, included: included.includes(image.reference) })),
    },
    `exported ${name} to ${file} (${sizeText(bytes)}): ${parts.filter(Boolean).join(', ')}`,
  );
}

async function planExport(cluster: Cluster, name: string, { images: withImages, decrypt }: Values<typeof exportFlags>) {
  const { root, archives } = cluster;
  const options = requiredOptions(cluster);
  const vault = snapshotVault((await lastSpec(cluster, options)).spec);
  const store = new SnapshotStore(new FileDisk(root), vault);
  const snapshot = await store.get(name).catch((error: Error) => {
    if (isNotFound(error)) error.message += '; orrery snapshot list shows the snapshots';
    throw error;
  });
  const objects = await sealSnapshot(snapshot, decrypt ? undefined : vault);
  if (objects.length > objectsBytesMax) throw tooLarge('the list of objects', objectsBytesMax);
  const nodes = nodesOf(options);
  const isReal = options.containers === 'runc';
  const images = usedImages(snapshot);
  const found = await findPortableImages(images, {
    archives,
    runtimes: isReal ? nodes.map((node) => cluster.node(node).runtime) : [],
  });
  const { unpacked, layers, archived } = withImages ? found : { unpacked: [], layers: [], archived: [] };
  if (snapshot.volumes || layers.length > 0) checkOwners(root, options);
  const volumes = snapshot.volumes ? savedFolders(root, snapshot.volumes, nodes) : [];
  const { spec, dropped, warnings } = await specOfExport(cluster, options, snapshot);
  const simulatedLoads = images.map(({ reference }) => reference).filter((reference) => isImageLoaded(root, reference));
  const manifest: FileManifest = {
    name,
    spec,
    dropped,
    isImported: Boolean(options.imported),
    images,
    simulatedLoads,
    unpacked,
    archived,
  };
  async function* packVolumes(): AsyncGenerator<Uint8Array> {
    yield* packTrees(volumes);
    // A snapshot is deleted or replaced before its volumes are.
    if (!(await store.has(name)) || (await store.get(name)).volumes !== snapshot.volumes)
      throw new ClusterFileError(`the snapshot ${name} was replaced or deleted during the export`);
  }
  const sections: Section[] = [
    [Buffer.from(JSON.stringify(manifest))],
    [objects],
    ...(snapshot.volumes ? [packVolumes()] : []),
    ...(unpacked.length > 0 ? [layers.length > 0 ? packTrees(layers) : []] : []),
    ...archived.map((reference) => archiveOfImage(reference, archives)),
  ];
  const isSaved = (path: string) => volumes.some((folder) => existsSync(join(folder, 'host-paths', path)));
  const ofVolumes = isReal
    ? unsavedVolumes(snapshot, isSaved, 'the file lacks them')
    : new VolumeDirectory(localPodsDirectory(root)).snapshotWarnings();
  const lacking = withImages ? found.missing : found.local;
  const ofImages = withImages
    ? `no node has these images, so the file lacks them: ${lacking.join(', ')}`
    : `these images were loaded and not pulled; --images includes them: ${lacking.join(', ')}`;
  return {
    manifest,
    snapshot,
    sections,
    isEncrypted: isSealed(objects),
    warnings: [...warnings, ...ofVolumes, ...(isReal && lacking.length > 0 ? [ofImages] : [])],
  };
}

async function specOfExport(cluster: Cluster, options: ResolvedOptions, { volumes }: Snapshot) {
  const { root } = cluster;
  const original: ClusterSpec = (await lastSpec(cluster, options, ({ isSecret }) => !isSecret)).spec;
  const { spec, dropped, warnings } = fileSpec({ ...original, containers: volumes ? 'runc' : options.containers });
  const others = [
    ...(readRunChoice(root).mappings.length > 0 ? ['--run'] : []),
    ...(existsSync(join(root, 'container-runtime.json')) ? ['container-runtime.json'] : []),
  ];
  return {
    spec,
    dropped: [...dropped, ...others],
    warnings: [
      ...warnings,
      ...(others.length > 0 ? [`dropped ${others.join(', ')}: a snapshot file takes nothing from its host`] : []),
    ],
  };
}

/** The owners of files are those that the cluster's containers see, so only the same kind of user can read them. */
function checkOwners(root: string, { rootless }: ResolvedOptions): void {
  if (Boolean(rootless) === (process.getuid?.() === 0))
    throw new UsageError(
      `the containers in ${root} ran ${rootless ? 'without' : 'with'} root: export it as the user who started it`,
    );
}

function savedFolders(root: string, id: string, nodes: readonly string[]): string[] {
  const saved = copyFolder(root, 'saved', id);
  if (!existsSync(saved)) throw new UsageError(`the volumes of this snapshot are missing: there is no ${saved}`);
  const [had, has] = [entriesOf(saved).join(', '), nodes.toSorted().join(', ')];
  if (had !== has) throw new UsageError(`the snapshot has the volumes of ${had}, but the cluster's nodes are ${has}`);
  return nodes.map((node) => join(saved, node));
}
