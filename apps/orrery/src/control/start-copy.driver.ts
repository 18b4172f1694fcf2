import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { encodeSnapshot, type Snapshot } from '@orrery/control';
import { FileDisk } from '@orrery/runtime';
import { freeApiPort, withoutFixedPorts } from '../clusters/api-port.driver.ts';
import { type Cluster, chosenCluster, entriesOf } from '../clusters/known-clusters.driver.ts';
import type { UpOptions } from '../command-line/command-line.ts';
import { makeDataFolder } from '../data-folder/folder-owner.driver.ts';
import { stopCluster } from '../down/down-command.driver.ts';
import { importedNodesFile, initialSnapshotFile } from '../run/initial-snapshot.ts';
import { launch } from '../run/launch.driver.ts';
import { quoted } from '../terminal/quoted.ts';
import type { Terminal } from '../terminal/terminal.ts';

const deadline = { timeoutMs: 15 * 60_000, awaited: 'the copy to be ready' };

/** Throws `UsageError` where a cluster has that name. */
export function newNamedCluster(name: string | undefined): Cluster {
  const target = chosenCluster({ name });
  if (entriesOf(target.root).length === 0) return target;
  throw new UsageError(`a cluster named ${name} exists; orrery down ${name} --remove deletes it`);
}

/** Starts a simulated cluster in one process from a snapshot, and returns its result for the terminal. Nothing of it is left if that fails. */
export async function startCopy(target: Cluster, snapshot: Snapshot, kept: Partial<UpOptions>, terminal: Terminal) {
  const { name, root, kubeconfig } = target;
  const port = await freeApiPort(undefined);
  const mode = { bus: 'memory', containers: 'simulated', processes: false, storageReplicas: 1 } as const;
  const disk = new FileDisk(root);
  makeDataFolder(root);
  try {
    for (const folder of [target.logs, join(root, 'run')]) mkdirSync(folder, { recursive: true, mode: 0o700 });
    await disk.writeFile(initialSnapshotFile, encodeSnapshot(snapshot));
    if (kept.imported) await disk.writeFile(importedNodesFile, Buffer.from(`${snapshot.nodes.join('\n')}\n`));
    const options = { nodes: snapshot.nodes.length, ...kept, ...mode, ...withoutFixedPorts, port };
    const pid = await launch(target, options, undefined, deadline, terminal);
    return {
      value: { name, server: `https://127.0.0.1:${port}`, port, kubeconfig, data: root, pid },
      lines: [
        `${name} is ready, with ${snapshot.objects.length} objects; orrery down ${name} --remove deletes it`,
        `  export KUBECONFIG=${quoted(kubeconfig)}`,
      ],
    };
  } catch (error) {
    await stopCluster(root, terminal);
    rmSync(root, { recursive: true, force: true });
    throw error;
  }
}
