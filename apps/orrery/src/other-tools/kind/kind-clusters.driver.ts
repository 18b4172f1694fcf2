import { createHash } from 'node:crypto';
import { errorMessage } from '@orrery/runtime';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { contentsOf } from '../../data-directory/cluster-entries.ts';
import type { KindNote } from '../../data-directory/cluster-record.ts';
import { whileLocked } from '../../data-directory/folder-lock.driver.ts';
import { makeDataFolder } from '../../data-directory/folder-owner.driver.ts';
import { type Cluster, chosenCluster, namedClusters } from '../../data-directory/known-clusters.driver.ts';
import { readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { reviveRelay } from '../../drivers/docker/docker-cluster.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { type KindCall, KindError } from './kind-call.ts';

/** A named cluster of Orrery that `kind create cluster` has made. */
export interface KindCluster extends KindNote {
  readonly layout: Cluster;
}

export function kindClusters(): KindCluster[] {
  return namedClusters().flatMap((layout) => kindClusterIn(layout) ?? []);
}

export function findKindCluster(name: string): KindCluster | undefined {
  return kindClusterIn(layoutOf(name));
}

/** Throws `KindError`, with `whenAbsent` as its message if there is no such cluster. */
export async function usableKindCluster(name: string, whenAbsent: string, terminal: Terminal): Promise<KindCluster> {
  const cluster = findKindCluster(name);
  if (cluster === undefined) throw new KindError(whenAbsent);
  const problem = await problemOf(cluster, terminal);
  if (problem !== undefined) throw new KindError(problem);
  return cluster;
}

/** Why the cluster cannot be used now, with the remedy. */
export async function problemOf(
  { name, layout, isCreated }: KindCluster,
  terminal: Terminal,
): Promise<string | undefined> {
  const remedy = `"kind delete cluster --name ${name}" deletes it`;
  if (!isCreated) return `the creation of cluster "${name}" has not finished; ${remedy}`;
  try {
    if (await isClusterRunning(layout, terminal)) return undefined;
  } catch (error) {
    return `cluster "${name}" cannot be reached: ${errorMessage(error)}`;
  }
  return `cluster "${name}" is not running; "orrery up ${layout.name}" resumes it, and ${remedy}`;
}

/** In Docker, the admin socket proves nothing: the relay outlasts a stopped container, and may be killed. Throws `DockerError`. */
export function isClusterRunning(layout: Cluster, terminal: Terminal): Promise<boolean> {
  const note = readRecord(layout.root).docker;
  return note ? reviveRelay(layout, note, terminal) : isRunning(layout.adminSocket);
}

/** Makes the data directory. Of two concurrent calls with one name, one throws. */
export async function reserveKindCluster(name: string, nodes: readonly string[]): Promise<KindCluster> {
  const [layout, kind] = [layoutOf(name), { name, nodes, isCreated: false }];
  const checkFree = (): void => {
    if (kindClusterIn(layout)) throw new KindError(`node(s) already exist for a cluster with the name "${name}"`);
    if (contentsOf(layout.root).length > 0)
      throw new KindError(`Orrery has a cluster named ${layout.name} that kind did not create; choose another name`);
  };
  checkFree();
  makeDataFolder(layout.root);
  await whileLocked(layout.root, [], async () => {
    checkFree();
    await updateRecord(layout.root, { kind });
  });
  return { ...kind, layout };
}

function kindClusterIn(layout: Cluster): KindCluster | undefined {
  const note = readRecord(layout.root).kind;
  return note && layoutOf(note.name).root === layout.root ? { ...note, layout } : undefined;
}

/** Named like the context. Orrery's names are shorter than kind's, and have no dots. */
function layoutOf(name: string): Cluster {
  const fitting = name.replace(/[^a-z0-9-]/g, '-').slice(0, 27);
  if (fitting === name) return chosenCluster({ name: `kind-${name}` });
  const hash = createHash('sha256').update(name).digest('hex').slice(0, 8);
  return chosenCluster({ name: `kind-${fitting.slice(0, 18)}-${hash}` });
}

/** As for kind, a stopped cluster still exists. A Makefile then skips its creation, hence the warning. */
export async function getClusters({ terminal }: KindCall): Promise<void> {
  const clusters = kindClusters();
  if (clusters.length === 0) terminal.note('No kind clusters found.');
  for (const cluster of clusters) {
    terminal.print(cluster.name);
    const problem = await problemOf(cluster, terminal);
    if (problem !== undefined) terminal.warn(problem);
  }
}

export function getNodes({ name, flags: { 'all-clusters': isOfAll }, terminal }: KindCall): void {
  const nodes = kindClusters().flatMap((cluster) => (isOfAll || cluster.name === name ? cluster.nodes : []));
  if (nodes.length > 0) terminal.print(nodes.join('\n'));
  else terminal.note(isOfAll ? 'No kind nodes for any cluster.' : `No kind nodes found for cluster "${name}".`);
}
