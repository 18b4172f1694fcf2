import { existsSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { clusterLayout, ProcessRecords } from '@orrery/cluster/basics';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { type DockerNote, dockerNoteFile, readDockerNote } from '../../data-directory/docker-note.driver.ts';
import { readStartNote, writeStartNote } from '../../data-directory/start-note.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { removeContainer, removeData } from './cluster-container.driver.ts';
import { imageOf } from './cluster-link.driver.ts';
import { docker, unlessMissing } from './docker-cli.driver.ts';

const exitTimeoutMs = 30_000;
/** The note is last: while it exists, `orrery down` can be repeated. */
const ownEntries = ['kubeconfig', 'cluster.json', 'logs', 'run', 'orrery-start.json', dockerNoteFile];

/** `orrery down` for a cluster of `--driver docker`. May be repeated. `keepsOtherFiles`: a person chose the directory. Throws `DockerError`. */
export async function downOnDocker(
  root: string,
  { remove = false, keepsOtherFiles = false, timeoutMs = exitTimeoutMs },
  terminal: Terminal,
): Promise<void> {
  const { ephemeral = false, merged } = readStartNote(root);
  const note = readDockerNote(root);
  const removed = remove || ephemeral;
  if (merged) {
    await (await import('../../host/kubeconfig/user-kubeconfig.driver.ts')).unmerge(merged);
    writeStartNote(root, { ephemeral });
  }
  if (note) await (removed ? removeFromEngine(root, note, terminal) : stopContainer(root, note, timeoutMs));
  if (removed) removeFromHost(root, keepsOtherFiles && !ephemeral);
  terminal.result(
    { data: root, stopped: true, removed, volume: note?.volume },
    removed
      ? 'stopped; its container and its data are removed'
      : `stopped; the data stays in the volume ${note?.volume}`,
  );
}

/** The stopped container stays, so that `docker volume prune` spares its volume. */
export async function stopContainer(root: string, { container }: DockerNote, timeoutMs = exitTimeoutMs): Promise<void> {
  await stopRelay(root);
  await docker(['stop', '-t', `${Math.ceil(timeoutMs / 1000)}`, container]).catch(unlessMissing);
}

export async function removeFromEngine(root: string, note: DockerNote, terminal: Terminal): Promise<void> {
  await stopRelay(root);
  await removeContainer(note.container);
  await removeData(note, () => imageOf(note, terminal));
}

export function removeFromHost(root: string, keepsOtherFiles: boolean): void {
  for (const entry of ownEntries) rmSync(join(root, entry), { recursive: true, force: true, maxRetries: 5 });
  if (!keepsOtherFiles) rmSync(root, { recursive: true, force: true });
  else if (existsSync(root) && entriesOf(root).length === 0) rmdirSync(root);
}

/** It has no state to save. */
async function stopRelay(root: string): Promise<void> {
  const records = ProcessRecords.of(root);
  await records.earlierUnits();
  // On Windows, only that shows that the recorded ID is still the relay's.
  if (await isRunning(clusterLayout(root).adminSocket)) await records.end('launcher', 'SIGKILL');
  await records.endLeftovers();
}
