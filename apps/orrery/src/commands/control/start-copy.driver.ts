import { existsSync, mkdirSync, renameSync, rmdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { encodeSnapshot, type Snapshot, SnapshotStore } from '@orrery/control';
import { FileDisk, systemProcesses } from '@orrery/runtime';
import { containerApiPort } from '../../channels/container-link/container-layout.ts';
import { isInDriverContainer } from '../../channels/container-link/relay-client.driver.ts';
import type { UpOptions } from '../../command-line/command-line.ts';
import { markVersion } from '../../data-directory/data-folder.ts';
import { makeDataFolder } from '../../data-directory/folder-owner.driver.ts';
import { dropInheritedPermissions } from '../../data-directory/inherited-permissions.driver.ts';
import { importedNodesFile, initialSnapshotFile } from '../../data-directory/initial-snapshot.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { writeOwnConfig } from '../../data-directory/own-config.driver.ts';
import { removedIfKilled } from '../../data-directory/owner.driver.ts';
import { removeDataFolder } from '../../data-directory/remove-data.driver.ts';
import { type RunChoice, writeRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { writeStartNote } from '../../data-directory/start-note.driver.ts';
import { launch, StartError } from '../../drivers/native/launch.driver.ts';
import { freeApiPort, withoutFixedPorts } from '../../host/api-port.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';
import type { RunOptions } from '../../launcher/run-cluster.driver.ts';
import { withoutServicePods } from '../../launcher/service-pods/without-service-pods.ts';
import { askedSpec } from '../../options/up-options.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { stopCluster } from '../down/down-command.driver.ts';
import { currentMappings } from '../image/mapping-requests.ts';
import { announceMappings } from '../image/mapping-texts.ts';
import { copyResult } from './named-copy.ts';

const signals = ['SIGINT', 'SIGTERM'] as const;

interface CopyOptions extends Partial<UpOptions> {
  readonly runChoice?: RunChoice;
  /** The options become a file of `--config`, which later starts and copies use. */
  readonly hasConfig?: boolean;
  /** The copy is ephemeral, and ends with this process. */
  readonly owner?: number | undefined;
  /** The copy can be restored to its snapshot under this name. */
  readonly snapshotName?: string | undefined;
  /** Adds files to the new data directory. */
  readonly fill?: (root: string) => Promise<void>;
}

/**
 * Starts a cluster in one process from a snapshot, and returns its result for the terminal. Nothing of it is left if that fails or is
 * interrupted; after a crash, `orrery up` completes it.
 */
export async function startCopy(
  target: Cluster,
  original: Snapshot,
  { runChoice = { mappings: [] }, fill, hasConfig, owner, snapshotName, ...kept }: CopyOptions,
  timeoutMs: number,
  terminal: Terminal,
) {
  const { root } = target;
  const snapshot = owner === undefined ? original : withoutServicePods(original);
  const port = isInDriverContainer() ? containerApiPort : await freeApiPort(undefined);
  const mode = {
    bus: 'memory',
    containers: kept.containers === 'runc' ? 'runc' : 'simulated',
    processes: false,
    storageReplicas: 1,
  } as const;
  const options = { nodes: snapshot.nodes.length, ...kept, ...mode, ...withoutFixedPorts, port };
  // Until the launcher runs, nothing else watches the owner.
  const keep = owner === undefined ? undefined : removedIfKilled([draftOf(root), root]);
  await createDirectory(root, snapshot, options, runChoice, async (draft) => {
    if (owner !== undefined) writeStartNote(draft, { ephemeral: true });
    if (snapshotName !== undefined)
      await new SnapshotStore(new FileDisk(draft)).inherit(snapshotName, { ...snapshot, origin: undefined });
    if (hasConfig) await writeOwnConfig(draft, askedSpec(options));
    await fill?.(draft);
  }).catch((error: unknown) => {
    keep?.();
    throw error;
  });
  const objects = snapshot.objects.length;
  try {
    // The host starts it, in a container of its own.
    if (isInDriverContainer()) return { value: { objects }, lines: [] };
    const pid = await launchCopy(target, options, owner, timeoutMs, terminal);
    if (runChoice.mappings.length > 0) announceMappings(await currentMappings(target.adminSocket), terminal);
    return copyResult(target, { port, pid, objects, owner });
  } finally {
    keep?.();
  }
}

/** The first start of a copy. Its data directory is deleted if that fails or is interrupted. */
export async function launchCopy(
  target: Cluster,
  options: RunOptions,
  owner: number | undefined,
  timeoutMs: number,
  terminal: Terminal,
): Promise<number | undefined> {
  const interrupted = new AbortController();
  const interrupt = () => interrupted.abort(new StartError(`interrupted; ${target.name} was not created`));
  for (const signal of signals) process.once(signal, interrupt);
  try {
    const deadline = { timeoutMs, awaited: 'the copy to be ready', signal: interrupted.signal };
    return await launch(target, options, owner, deadline, terminal);
  } catch (error) {
    await stopCluster(target.root, terminal);
    await removeDataFolder(target.root);
    throw error;
  } finally {
    for (const signal of signals) process.off(signal, interrupt);
  }
}

/** The data directory appears with all that its first start needs, or not at all. */
async function createDirectory(
  root: string,
  snapshot: Snapshot,
  options: RunOptions,
  runChoice: RunChoice,
  fill: (root: string) => Promise<void>,
): Promise<void> {
  const [parent, prefix] = [dirname(root), draftPrefixOf(root)];
  const remove = (entry: string) => removeDataFolder(join(parent, entry));
  for (const entry of entriesOf(parent)) if (entry.startsWith(prefix)) await remove(entry);
  const draft = draftOf(root);
  const disk = new FileDisk(draft);
  try {
    makeDataFolder(draft);
    // While it is empty: the copied volumes keep their own ACLs. The launcher warns if this fails.
    if (options.containers === 'runc') await dropInheritedPermissions(draft, systemProcesses);
    for (const folder of ['logs', 'run']) mkdirSync(join(draft, folder), { mode: 0o700 });
    await markVersion(disk, options.kubernetesVersion);
    await disk.writeFile('cluster.json', Buffer.from(`${JSON.stringify(options)}\n`));
    await disk.writeFile(initialSnapshotFile, encodeSnapshot(snapshot));
    if (options.imported) await disk.writeFile(importedNodesFile, Buffer.from(`${snapshot.nodes.join('\n')}\n`));
    writeRunChoice(draft, runChoice);
    await fill(draft);
    // Windows does not rename over an empty directory.
    if (existsSync(root)) rmdirSync(root);
    renameSync(draft, root);
  } finally {
    await remove(basename(draft));
  }
}

function draftPrefixOf(root: string): string {
  return `.${basename(root)}.new-`;
}

function draftOf(root: string): string {
  return join(dirname(root), `${draftPrefixOf(root)}${process.pid}`);
}
