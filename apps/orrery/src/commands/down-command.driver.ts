import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { HostVolumes } from '@orrery/kubelet';
import { FileDisk } from '@orrery/runtime';
import { askAdmin, NotRunningError } from '../admin/admin-socket.driver.ts';
import { type ClusterLayout, clusterLayout } from '../cluster-plan/cluster-layout.ts';
import { readStartNote, writeStartNote } from '../clusters/start-note.driver.ts';
import { ProcessRecords } from '../process-records/process-records.driver.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { lastStart, nodesOf } from './last-start.driver.ts';

/** Stops a cluster and undoes what `up` did; the data stays unless it is ephemeral or `remove` is set. May be repeated. */
export async function down(root: string, remove: boolean, terminal: Terminal): Promise<void> {
  const { ephemeral = false, merged } = readStartNote(root);
  const stopped = await stopCluster(root);
  if (merged) {
    await (await import('../kubeconfig/user-kubeconfig.driver.ts')).unmerge(merged);
    writeStartNote(root, { ephemeral });
  }
  const removed = (ephemeral || remove) && existsSync(root);
  if (removed) rmSync(root, { recursive: true, force: true, maxRetries: 3 });
  const kept = stopped ? `stopped; the data stays in ${root}` : `nothing runs from ${root}`;
  terminal.result({ data: root, stopped, removed }, removed ? `stopped; ${root} is removed` : kept);
}

/** Takes away everything on the machine but the data folder; also what a killed cluster has left. False where none ever ran. */
export async function stopCluster(root: string): Promise<boolean> {
  const layout = clusterLayout(root);
  const options = lastStart(root);
  if (!options) return false;
  const records = new ProcessRecords(new FileDisk(root));
  if (await askToStop(layout)) await records.awaitEnd('launcher', 30_000);
  await records.endLeftovers();
  // Loaded where it is needed: it brings whole services along.
  if (options.containers === 'runc') await (await import('./clean-machine.driver.ts')).cleanMachine(layout);
  for (const node of nodesOf(options)) await new HostVolumes().unmount(layout.node(node).pods);
  rmSync(join(root, 'run'), { recursive: true, force: true });
  return true;
}

async function askToStop(layout: ClusterLayout): Promise<boolean> {
  try {
    await askAdmin(layout.adminSocket, '/shutdown');
    return true;
  } catch (error) {
    if (error instanceof NotRunningError) return false;
    throw error;
  }
}
