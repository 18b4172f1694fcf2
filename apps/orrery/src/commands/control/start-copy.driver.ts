import { flagsOfSpec, UsageError } from '@orrery/cluster/basics';
import { type Snapshot, SnapshotStore, sealSnapshot } from '@orrery/control';
import { FileDisk, systemProcesses } from '@orrery/runtime';
import { containerApiPort } from '../../channels/container-link/container-layout.ts';
import { isInDriverContainer } from '../../channels/container-link/relay-client.driver.ts';
import type { Way } from '../../data-directory/cluster-record.ts';
import { syncFileSystem } from '../../data-directory/free-space.driver.ts';
import { dropInheritedPermissions } from '../../data-directory/inherited-permissions.driver.ts';
import { importedNodesFile, initialSnapshotFile } from '../../data-directory/initial-snapshot.ts';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { livingOwner } from '../../data-directory/owner.driver.ts';
import { lastOptions, updateRecord } from '../../data-directory/record-file.driver.ts';
import { type RunChoice, writeRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { snapshotVault } from '../../data-directory/snapshot-vault.driver.ts';
import { marking, remembering, writeOwnConfig } from '../../data-directory/stored-spec.driver.ts';
import { type Creation, createCluster, vacate } from '../../drivers/create-cluster.driver.ts';
import { type Deadline, launch } from '../../drivers/native/launch.driver.ts';
import { freeApiPort, withoutFixedPorts } from '../../host/api-port.driver.ts';
import { withoutServicePods } from '../../launcher/service-pods/service-pod.ts';
import { type ResolvedOptions, specOf } from '../../options/up-options.ts';
import { quoted } from '../../terminal/quoted.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { announceMappings, currentMappings } from '../image/mapping-client.ts';

/** A copy with an `owner` is ephemeral. */
interface CopyOptions extends Partial<ResolvedOptions> {
  readonly runChoice?: RunChoice;
  /** The options become a file of `--config`, which later starts and copies use. */
  readonly hasConfig?: boolean;

  /** The copy can be restored to its snapshot under this name. */
  readonly snapshotName?: string | undefined;
  /** Adds files to the new data directory. */
  readonly fill?: (root: string) => Promise<void>;
}

/** Starts a cluster in one process from a snapshot, and returns its result for the terminal. Nothing of it is left if that fails or is interrupted. */
export async function startCopy(
  target: Cluster,
  original: Snapshot,
  { runChoice = { mappings: [] }, fill, hasConfig, owner, snapshotName, ...kept }: CopyOptions,
  timeoutMs: number,
  terminal: Terminal,
) {
  const { root } = target;
  const snapshot = owner === undefined ? original : withoutServicePods(original);
  const containers = kept.containers === 'runc' ? 'runc' : 'simulated';
  const mode = { bus: 'memory', containers, processes: false, storageReplicas: 1 } as const;
  const asked = { nodes: snapshot.nodes.length, ...kept, ...mode, port: 0 };
  const options = {
    ...asked,
    ...withoutFixedPorts,
    port: isInDriverContainer() ? containerApiPort : await freeApiPort(undefined),
  };
  const write = async (): Promise<void> => {
    const [disk, vault] = [new FileDisk(root), snapshotVault(kept)];
    // While it is empty: the copied volumes keep their own ACLs. The launcher warns if this fails.
    if (containers === 'runc') await dropInheritedPermissions(root, systemProcesses);
    await disk.writeFile(initialSnapshotFile, await sealSnapshot(snapshot, vault));
    if (options.imported) await disk.writeFile(importedNodesFile, Buffer.from(`${snapshot.nodes.join('\n')}\n`));
    if (snapshotName !== undefined)
      await new SnapshotStore(disk, vault).inherit(snapshotName, { ...snapshot, origin: undefined });
    await writeRunChoice(root, runChoice);
    await fill?.(root);
    if (containers === 'runc' && owner === undefined) await syncFileSystem(root);
    await updateRecord(root, {
      ...marking(options.kubernetesVersion),
      ...remembering(root, flagsOfSpec(specOf(asked))),
      resolved: options,
    });
    if (hasConfig) await writeOwnConfig(root, specOf(asked));
  };
  const creation: Creation = {
    way: snapshot.origin?.kind === 'import' ? 'import' : 'fork',
    ephemeral: owner !== undefined,
    fill: write,
    // The host starts it, in a container of its own.
    launch: isInDriverContainer() ? undefined : (signal) => launchCopy(target, owner, { timeoutMs, signal }, terminal),
    afterFailure: 'delete',
    timeoutMs,
  };
  const [pid, objects] = [await createCluster(target, creation, terminal), snapshot.objects.length];
  if (isInDriverContainer()) return { value: { objects }, lines: [] };
  if (runChoice.mappings.length > 0) announceMappings(await currentMappings(target.adminSocket), terminal);
  return copyResult(target, { pid, objects, owner });
}

/** The first start of a copy. */
export function launchCopy(
  target: Cluster,
  owner: number | undefined,
  deadline: Omit<Deadline, 'awaited'>,
  terminal: Terminal,
) {
  const next = { spec: specOf(lastOptions(target) ?? {}), owner };
  return launch(target, next, { ...deadline, awaited: 'the copy to be ready' }, terminal);
}

/** Throws `UsageError` where a cluster has that name. */
export async function newNamedCluster(name: string | undefined, way: Way, terminal: Terminal): Promise<Cluster> {
  const target = chosenCluster({ name });
  if ((await vacate(target.root, way, terminal)).length === 0) return target;
  throw new UsageError(`a cluster named ${name} exists; orrery down ${name} --remove deletes it`);
}

/** The process with which a fork is deleted. Throws `UsageError`. */
export function ownerOfFork({
  'remove-with': typed,
}: {
  readonly 'remove-with': string | undefined;
}): number | undefined {
  return typed === undefined ? undefined : livingOwner(typed, 'remove-with');
}

/** For the terminal. */
export function copyResult(
  cluster: Cluster,
  { pid, objects, owner }: { pid: number | undefined; objects: number | undefined; owner: number | undefined },
): { value: object; lines: string[] } {
  const { name, root, kubeconfig } = cluster;
  const port = lastOptions(cluster)?.port;
  return {
    value: { name, server: `https://127.0.0.1:${port}`, port, kubeconfig, data: root, pid, owner },
    lines: [
      `${name} is ready${objects === undefined ? '' : `, with ${objects} objects`}; orrery down ${name} --remove deletes it`,
      `  export KUBECONFIG=${quoted(kubeconfig)}`,
      ...(owner === undefined ? [] : [`It stops when process ${owner} exits.`]),
    ],
  };
}
