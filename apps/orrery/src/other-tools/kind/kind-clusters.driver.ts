import { createHash } from 'node:crypto';
import { errorMessage } from '@orrery/runtime';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { readDockerNote } from '../../data-directory/docker-note.driver.ts';
import { makeDataFolder } from '../../data-directory/folder-owner.driver.ts';
import { createKindNote, type KindNote, readKindNote } from '../../data-directory/kind-note.driver.ts';
import { type Cluster, chosenCluster, namedClusters } from '../../data-directory/known-clusters.driver.ts';
import { reviveRelay } from '../../drivers/docker/cluster-link.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { KindError } from './kind-error.ts';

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
  const note = readDockerNote(layout.root);
  return note ? reviveRelay(layout, note, terminal) : isRunning(layout.adminSocket);
}

/** Makes the data directory. Of two concurrent calls with one name, one throws. */
export function reserveKindCluster(name: string, nodes: readonly string[]): KindCluster {
  const layout = layoutOf(name);
  if (entriesOf(layout.root).length > 0 && !kindClusterIn(layout))
    throw new KindError(`Orrery has a cluster named ${layout.name} that kind did not create; choose another name`);
  makeDataFolder(layout.root);
  const note = { name, nodes, isCreated: false };
  if (!createKindNote(layout.root, note))
    throw new KindError(`node(s) already exist for a cluster with the name "${name}"`);
  return { ...note, layout };
}

function kindClusterIn(layout: Cluster): KindCluster | undefined {
  const note = readKindNote(layout.root);
  return note && layoutOf(note.name).root === layout.root ? { ...note, layout } : undefined;
}

/** Named like the context. Orrery's names are shorter than kind's, and have no dots. */
function layoutOf(name: string): Cluster {
  const fitting = name.replace(/[^a-z0-9-]/g, '-').slice(0, 27);
  if (fitting === name) return chosenCluster({ name: `kind-${name}` });
  const hash = createHash('sha256').update(name).digest('hex').slice(0, 8);
  return chosenCluster({ name: `kind-${fitting.slice(0, 18)}-${hash}` });
}
