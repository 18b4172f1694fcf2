import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { encodeObject, storageKeyOf } from '@orrery/api/objects';
import { nodeNames, UsageError } from '@orrery/cluster/basics';
import { encodeSnapshot, type Snapshot, SnapshotStore } from '@orrery/control';
import { objectOf, refText } from '@orrery/history';
import { FileDisk, systemIds } from '@orrery/runtime';
import { freeApiPort } from '../clusters/api-port.driver.ts';
import { type Cluster, chosenCluster, entriesOf, lastOptions } from '../clusters/known-clusters.driver.ts';
import type { Call } from '../command-line/command.ts';
import type { UpOptions } from '../command-line/command-line.ts';
import { makeDataFolder } from '../data-folder/folder-owner.driver.ts';
import { stopCluster } from '../down/down-command.driver.ts';
import { withHistory } from '../history/with-history.ts';
import { initialSnapshotFile } from '../run/initial-snapshot.ts';
import { launch } from '../run/launch.driver.ts';
import type { RunOptions } from '../run/run-command.driver.ts';
import { quoted } from '../terminal/quoted.ts';
import { sendControl } from './control-client.ts';
import type { forkFlags } from './control-flags.ts';

const deadline = { timeoutMs: 5 * 60_000, awaited: 'the fork to be ready' };

/** Starts a named cluster with the objects of another. Nothing of it is left if that fails. */
export async function fork(call: Call<typeof forkFlags>): Promise<void> {
  const { values, operands, terminal } = call;
  const [source, target] = [chosenCluster(values), chosenCluster({ name: operands[0] })];
  const sourceOptions = lastOptions(source);
  if (values.at !== undefined && values.snapshot !== undefined)
    throw new UsageError('choose either --at or --snapshot');
  if (!sourceOptions) throw new UsageError(`there is no cluster in ${source.root}; orrery list shows the clusters`);
  if (entriesOf(target.root).length > 0)
    throw new UsageError(`a cluster named ${target.name} exists; orrery down ${target.name} --remove deletes it`);
  const snapshot = await snapshotOf(call, source, sourceOptions);
  const { name, root, kubeconfig } = target;
  const options = forkOptions(sourceOptions, await freeApiPort(undefined));
  makeDataFolder(root);
  try {
    for (const folder of [target.logs, join(root, 'run')]) mkdirSync(folder, { recursive: true, mode: 0o700 });
    await new FileDisk(root).writeFile(initialSnapshotFile, encodeSnapshot(snapshot));
    const pid = await launch(target, options, undefined, deadline, terminal);
    terminal.result(
      { name, server: `https://127.0.0.1:${options.port}`, port: options.port, kubeconfig, data: root, pid },
      `${name} is ready, with ${snapshot.objects.length} objects; orrery down ${name} --remove deletes it`,
      `  export KUBECONFIG=${quoted(kubeconfig)}`,
    );
  } catch (error) {
    await stopCluster(root, terminal);
    rmSync(root, { recursive: true, force: true });
    throw error;
  }
}

/** What shapes the API and the controllers, and nothing that reaches outside: no etcd, cloud provider, log or trace destination. */
function forkOptions(source: UpOptions, port: number): RunOptions {
  const { nodes, controllers, runtimeConfig, admission, dualStack, simulatedBackends, recorder } = source;
  const kept = { nodes, controllers, runtimeConfig, admission, dualStack, simulatedBackends, recorder };
  return { ...kept, bus: 'memory', containers: 'simulated', processes: false, storageReplicas: 1, port };
}

async function snapshotOf(call: Call<typeof forkFlags>, source: Cluster, { nodes }: UpOptions): Promise<Snapshot> {
  const { at, snapshot: saved } = call.values;
  if (at !== undefined) return { ...(await pastState(call, at)), nodes: nodeNames(nodes) };
  const store = new SnapshotStore(new FileDisk(source.root));
  if (saved !== undefined) return store.get(saved);
  const name = `fork-${systemIds.suffix(8)}`;
  await sendControl(source, 'POST', 'snapshots', { name, spec: {} });
  return store.get(name).finally(() => store.delete(name));
}

function pastState(call: Call, when: string): Promise<Omit<Snapshot, 'nodes'>> {
  const values = { ...call.values, file: undefined, 'encryption-provider-config': undefined };
  return withHistory({ ...call, values }, async ({ history, revisionOf }) => {
    const revision = await revisionOf(when);
    const objects = (await history.objectsAt(revision)).map((version) => {
      const object = objectOf(version);
      if (object === undefined)
        throw new UsageError(`${refText(version)} is encrypted in the history, and its key is missing`);
      return { key: storageKeyOf(version), value: encodeObject(object), modRevision: 0 };
    });
    const [last] = await history.changes({ upTo: revision, limit: 1, newestFirst: true });
    return { objects, timeMs: last?.timeMs ?? (await history.span()).first.timeMs };
  });
}
