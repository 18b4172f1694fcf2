import { createReadStream, statSync } from 'node:fs';
import { basename } from 'node:path';
import { chosenVersion, isBefore, storedVersion } from '@orrery/api/basics';
import { flagText, nodeNames, UsageError, type WrittenSpec, writtenSpec } from '@orrery/cluster';
import {
  type ImageCheck,
  importArchive,
  installPortableImages,
  NoImageArchiveError,
  platformWarning,
  sharedLayersFolder,
} from '@orrery/container-runtime';
import { SnapshotStore, sealSnapshot } from '@orrery/control';
import { errorMessage, FileDisk, isInUserNamespace, systemProcesses } from '@orrery/runtime';
import { CutOffError, SparseMapError, TarFormatError } from '@orrery/runtime/tar';
import { isClusterEntry } from '../../data-directory/cluster-entries.ts';
import { diskOf, syncFileSystem } from '../../data-directory/free-space.driver.ts';
import { dropInheritedPermissions } from '../../data-directory/inherited-permissions.driver.ts';
import { importedNodesFile, initialSnapshotFile } from '../../data-directory/initial-snapshot.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { markImageLoaded } from '../../data-directory/loaded-images.driver.ts';
import { snapshotVault } from '../../data-directory/snapshot-vault.driver.ts';
import { writeOwnConfig } from '../../data-directory/stored-spec.driver.ts';
import { containerUmask } from '../../launcher/cluster-process.ts';
import { withoutServicePods } from '../../launcher/service-pods/service-pod.ts';
import { ensureExampleImages } from '../../nodes/images/prepare-images.ts';
import { copyFolder } from '../../nodes/volume-data/volume-places.ts';
import type { UpCall } from '../../options/up-flags.ts';
import type { ResolvedOptions, UpOptions } from '../../options/up-options.ts';
import { sizeText, withProgress } from '../../terminal/with-progress.ts';
import { ClusterFileError, FileDecoder, fileBytesMax, tooLarge } from './file-format.ts';
import { type FileHead, readHead } from './file-head.ts';
import { fileSpec } from './file-manifest.ts';
import { hostAccessWarnings } from './file-objects.ts';
import { type TreeRules, volumeRules } from './tree-check.ts';
import { copyTree, unpackTrees } from './tree-tar.driver.ts';

/** The objects and volumes of a snapshot depend on these. */
const fixedFields = [
  'containers',
  'nodes',
  'nodeNames',
  'dualStack',
  'controlApi',
  'startTime',
  'nodeIps',
  'runtimeSocket',
] as const;

/** `orrery up --from`: reads a snapshot file once, from its beginning to its end. Throws `ClusterFileError` and `UsageError`. */
export class ClusterImport {
  private step = '';

  private constructor(
    private readonly file: FileDecoder,
    /** `undefined` for a pipe. */
    private readonly bytes: number | undefined,
    private readonly head: FileHead,
    /** What the flags of `orrery up` override. */
    readonly spec: WrittenSpec,
    private readonly dropped: readonly string[],
    private readonly call: UpCall,
  ) {}

  /** Reads the specification and the objects, and writes nothing. */
  static async open(path: string, call: UpCall): Promise<ClusterImport> {
    if (call.values.config !== undefined)
      throw new UsageError(
        '--from and --config exclude each other: the file has a specification, which flags override',
      );
    const name = path === '-' ? 'standard input' : path;
    const bytes = path === '-' ? undefined : sizeOf(path);
    if (bytes !== undefined && bytes > fileBytesMax) throw tooLarge(name, fileBytesMax);
    const file = await FileDecoder.open(
      path === '-' ? process.stdin : createReadStream(path, { highWaterMark: 2 ** 20 }),
      name,
    );
    const keys = call.values['encryption-provider-config'];
    const read = await readHead(file, snapshotVault({ encryptionProviderConfig: keys }));
    const head = call.values.ephemeral ? { ...read, snapshot: withoutServicePods(read.snapshot) } : read;
    const { spec, dropped } = fileSpec(head.manifest.spec);
    if (head.snapshot.volumes && spec.containers !== 'runc')
      throw new ClusterFileError(`${name} is invalid: it has volumes, but simulated pods`);
    const written = writtenSpec(spec, '.', () => name);
    const lost = [...head.manifest.dropped, ...dropped].filter(
      (flag) => !keys || flag !== '--encryption-provider-config',
    );
    return new ClusterImport(file, bytes, head, written, lost, call);
  }

  /** Of the snapshot, also in the new cluster. */
  get name(): string {
    return this.head.manifest.name;
  }

  /** Throws `UsageError` for entries of Orrery's that the import would not use. Images that were loaded beforehand can take the place of those that the file lacks. */
  checkContents(root: string, contents: readonly string[], isRetry: boolean): void {
    const { unpacked, archived } = this.head.manifest;
    const allowed = unpacked.length + archived.length === 0 ? ['images', 'image-changes'] : [];
    if (contents.some((name) => !allowed.includes(name) && (!isRetry || isClusterEntry(name))))
      throw new UsageError(
        `--from starts a new cluster, but ${root} is not empty; choose another name or directory, or omit --from to start what is there`,
      );
  }

  /** Throws `UsageError` for options with which the snapshot would not run. */
  checkOptions(options: UpOptions): void {
    const own = { nodes: 1, ...this.spec.spec };
    const changed = fixedFields.find((field) => String(options[field] || '') !== String(own[field] || ''));
    if (changed)
      throw new UsageError(`--from and ${flagText(changed, options)} exclude each other: the snapshot decides that`);
    const [saved, asked] = [storedVersion(this.head.snapshot), chosenVersion(options)];
    if (isBefore(asked, saved))
      throw new UsageError(`a snapshot of Kubernetes ${saved} cannot be downgraded to ${asked}`);
  }

  async fill(cluster: Cluster, options: ResolvedOptions, signal: AbortSignal): Promise<void> {
    const { root } = cluster;
    const { terminal, values } = this.call;
    if (this.dropped.length > 0) terminal.warn(`dropped from the original cluster: ${this.dropped.join(', ')}`);
    if (options.containers === 'runc')
      for (const warning of hostAccessWarnings(this.head.snapshot)) terminal.warn(warning);
    const writing = this.write(cluster, options, signal);
    await withProgress(terminal, async () => this.progress, writing).catch((error: unknown) =>
      this.explain(error, root),
    );
    await writeOwnConfig(root, this.spec.spec);
    if (!values.ephemeral) await syncFileSystem(root);
  }

  private get progress(): string {
    const total = this.bytes === undefined ? '' : ` of ${sizeText(this.bytes)}`;
    return `${this.step} (${sizeText(this.file.position)}${total} read)`;
  }

  private async write(cluster: Cluster, options: ResolvedOptions, signal: AbortSignal): Promise<void> {
    const { root } = cluster;
    const { manifest, snapshot } = this.head;
    const nodes = nodeNames(options.nodes, options.nodeNames);
    if (options.containers === 'runc') {
      process.umask(containerUmask);
      // While it is empty: the volumes keep their own ACLs. The launcher warns if this fails.
      await dropInheritedPermissions(root, systemProcesses);
    }
    const { volumes } = snapshot;
    this.step = 'unpacking the volumes';
    if (volumes) await this.unpack(copyFolder(root, 'saved', volumes), volumeRules(nodes), signal);
    const outcomes = await Promise.allSettled([
      this.readImages(cluster, options.containers === 'runc' ? nodes : [], signal)
        .then(() => this.file.end())
        .then(() => {
          this.step = 'copying the volumes';
        }),
      volumes && copyTree(copyFolder(root, 'saved', volumes), copyFolder(root, 'staged', volumes), signal),
    ]);
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    const [disk, vault] = [new FileDisk(root), snapshotVault(options)];
    await new SnapshotStore(disk, vault).create(this.name, async () => snapshot);
    if (manifest.isImported) await disk.writeFile(importedNodesFile, Buffer.from(`${snapshot.nodes.join('\n')}\n`));
    const origin = {
      kind: 'fork',
      user: 'kubernetes-admin',
      subject: `snapshot ${this.name} in ${basename(this.file.name)}`,
    };
    await disk.writeFile(initialSnapshotFile, await sealSnapshot({ ...snapshot, origin }, vault));
    signal.throwIfAborted();
  }

  /** `nodes`: those with real containers. */
  private async readImages(cluster: Cluster, nodes: readonly string[], signal: AbortSignal): Promise<void> {
    const { root, archives } = cluster;
    const { unpacked, archived, simulatedLoads } = this.head.manifest;
    this.step = 'unpacking the images';
    for (const reference of simulatedLoads) markImageLoaded(root, reference);
    // First, so that the file's images of the same names replace them.
    if (nodes.length > 0) await ensureExampleImages(cluster);
    const check: ImageCheck = (reference, config) => {
      const warning = platformWarning(reference, config ?? {});
      if (warning) this.call.terminal.warn(warning);
    };
    for (const { references, config } of unpacked)
      check(references.join(', '), JSON.parse(Buffer.from(config, 'base64').toString()));
    if (unpacked.length > 0) {
      const overlayPrefix = process.getuid?.() === 0 && !isInUserNamespace() ? 'trusted.overlay.' : 'user.overlay.';
      await this.unpack(
        sharedLayersFolder(root),
        { tops: this.head.layers, isContent: () => true, overlayPrefix },
        signal,
      );
      const runtimes = nodes.map((node) => cluster.node(node).runtime);
      await installPortableImages(unpacked, { archives, runtimes }, sharedLayersFolder(root));
    }
    for (const name of archived) {
      signal.throwIfAborted();
      await importArchive({ name: `the image ${name}`, content: this.file.section() }, archives, check);
    }
  }

  private async unpack(folder: string, rules: TreeRules, signal: AbortSignal): Promise<void> {
    for (const warning of await unpackTrees(this.file.section(), folder, rules, signal))
      this.call.terminal.warn(warning);
  }

  private explain(error: unknown, root: string): never {
    const cause = error instanceof NoImageArchiveError && error.cause instanceof ClusterFileError ? error.cause : error;
    if ([TarFormatError, SparseMapError, CutOffError, NoImageArchiveError].some((kind) => cause instanceof kind))
      throw new ClusterFileError(`${this.file.name} is invalid: ${errorMessage(cause)}`, { cause });
    if (/no space left|quota exceeded|Wrote only/i.test(errorMessage(cause)))
      throw new ClusterFileError(
        `${diskOf(root)} is full; an import needs room for the images, and twice for the volumes`,
        { cause },
      );
    throw cause;
  }
}

/** `undefined` for a pipe. Throws `UsageError`. */
function sizeOf(path: string): number | undefined {
  const found = statSync(path, { throwIfNoEntry: false });
  if (!found || found.isDirectory()) throw new UsageError(`--from: there is no file ${path}`);
  return found.isFile() ? found.size : undefined;
}
