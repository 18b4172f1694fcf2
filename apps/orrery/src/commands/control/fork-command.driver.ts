import { encodeObject, storageKeyOf } from '@orrery/api/objects';
import { type ClusterSpec, fitToMode, specOfFlags, UsageError } from '@orrery/cluster/basics';
import { withContents } from '@orrery/cluster/user-files';
import { type Snapshot, SnapshotStore, temporarySnapshotSuffix } from '@orrery/control';
import { objectOf, refText } from '@orrery/history';
import { VolumeDirectory } from '@orrery/kubelet';
import { FileDisk, formatTime, systemIds } from '@orrery/runtime';
import { isInDriverContainer } from '../../channels/container-link/relay-client.driver.ts';
import type { Call } from '../../command-line/command.ts';
import { timeoutOf } from '../../command-line/option-values.ts';
import { withNodes } from '../../data-directory/initial-snapshot.ts';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord, requiredOptions } from '../../data-directory/record-file.driver.ts';
import { localPodsDirectory, readRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { snapshotVault } from '../../data-directory/snapshot-vault.driver.ts';
import { lastSpec } from '../../data-directory/stored-spec.driver.ts';
import { awaitPods } from '../../nodes/volume-data/await-pods.ts';
import type { ResolvedOptions } from '../../options/up-options.ts';
import { withHistory } from '../history/with-history.ts';
import { printRemarks, runControl } from './control-client.ts';
import type { forkFlags } from './control-flags.ts';
import { checkRealFork, copyNodeData } from './real-fork.driver.ts';
import { newNamedCluster, ownerOfFork, startCopy } from './start-copy.driver.ts';

/** Starts a named cluster with the objects of another. */
export async function fork(call: Call<typeof forkFlags>): Promise<void> {
  const { values, operands, terminal } = call;
  const source = chosenCluster(values);
  if (readRecord(source.root).docker) return (await import('./docker-fork.driver.ts')).forkOnDocker(call);
  if (values.at !== undefined && values.snapshot !== undefined)
    throw new UsageError('choose either --at or --snapshot');
  const sourceOptions = requiredOptions(source);
  if (values.at !== undefined && values.volumes)
    throw new UsageError('the history has no volumes: choose either --at or --volumes');
  const real = values.volumes;
  if (real) checkRealFork(sourceOptions);
  const sameConfig = values['same-config'] !== false;
  const { spec, warnings } = await forkSpec(source, sourceOptions, {
    real,
    sameConfig,
    hasOwnPorts: Boolean(values.publish?.length),
  });
  const { publish } = specOfFlags({ publish: values.publish });
  if (!real && publish?.length) throw new UsageError('--publish needs --volumes: simulated pods serve no ports');
  const owner = ownerOfFork(values);
  const timeoutMs = timeoutOf(values);
  const target = await newNamedCluster(operands[0], 'fork', terminal);
  const cluster = source.name === undefined ? `the cluster in ${source.root}` : `cluster ${source.name}`;
  const temporary = systemIds.suffix(8) + temporarySnapshotSuffix;
  const taken = await snapshotOf(call, source, sourceOptions, temporary);
  if (real && !taken.volumes) throw new UsageError(`the snapshot ${values.snapshot} was saved without --volumes`);
  if (taken.volumes && !real)
    terminal.warn('the fork is simulated, and has no files in its volumes; --volumes makes it real');
  const subject =
    values.snapshot === undefined
      ? `${cluster} at ${formatTime(taken.timeMs)}`
      : `snapshot ${values.snapshot} of ${cluster}`;
  const snapshot = {
    ...(real ? taken : { ...taken, volumes: undefined }),
    origin: { kind: 'fork', user: values.author ?? 'kubernetes-admin', subject },
  };
  const fill = (root: string) =>
    copyNodeData(source, root, taken, values.snapshot !== undefined).finally(
      () => values.snapshot ?? runControl(terminal, source, 'DELETE', 'snapshots', { name: temporary }),
    );
  const { nodes, addOns, imported } = sourceOptions;
  const kept = {
    ...(spec as Partial<ResolvedOptions>),
    nodes,
    addOns,
    imported,
    ...(real && { rootless: sourceOptions.rootless, controlApi: true, publish, fill }),
    owner,
    snapshotName: values.snapshot,
    runChoice: readRunChoice(source.root),
    hasConfig: sameConfig,
  };
  for (const warning of warnings) terminal.warn(warning);
  for (const warning of new VolumeDirectory(localPodsDirectory(source.root)).snapshotWarnings()) terminal.warn(warning);
  const { value, lines } = await startCopy(target, snapshot, kept, timeoutMs, terminal);
  if (real && !isInDriverContainer()) await awaitPods(target, terminal);
  terminal.result(value, ...lines);
}

/** The present state is saved under `name`. With volumes, the caller deletes that snapshot. */
async function snapshotOf(
  call: Call<typeof forkFlags>,
  source: Cluster,
  options: ResolvedOptions,
  name: string,
): Promise<Snapshot> {
  const { at, snapshot: saved, volumes } = call.values;
  const disk = new FileDisk(source.root);
  if (at !== undefined) {
    const { nodes } = await withNodes(disk, options);
    return { ...(await pastState(call, at)), nodes, kubernetesVersion: options.kubernetesVersion };
  }
  const store = new SnapshotStore(disk, snapshotVault((await lastSpec(source, options)).spec));
  if (saved !== undefined) return store.get(saved);
  const { status } = await runControl(call.terminal, source, 'POST', 'snapshots', {
    name,
    spec: volumes ? { volumes } : {},
  });
  if (!volumes) return store.get(name).finally(() => store.delete(name));
  printRemarks(call.terminal, status);
  return store.get(name);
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

/** What a fork keeps of its original's specification, and what it drops. Throws `UsageError` if a file that it keeps cannot be read. */
async function forkSpec(
  source: Cluster,
  options: ResolvedOptions,
  {
    real,
    sameConfig,
    hasOwnPorts,
  }: { readonly real: boolean; readonly sameConfig: boolean; readonly hasOwnPorts: boolean },
): Promise<{ spec: ClusterSpec; warnings: readonly string[] }> {
  const original = (await lastSpec(source, options)).spec;
  const { spec, warnings } = fitToMode(
    real ? 'realFork' : 'fork',
    hasOwnPorts ? { ...original, publish: undefined } : original,
    { sameConfig },
  );
  const without = spec.without?.filter((name) => !isOnlyInOriginal(name, original, spec));
  const { spec: contained, problems } = withContents({ ...spec, without }, '.');
  if (problems.length === 0) return { spec: contained, warnings };
  throw new UsageError(
    `${problems.join('\n')}${sameConfig ? '\n--same-config=false forks without the configuration' : ''}`,
  );
}

/** A replica of `--topology ha`, or an instance of a service that only real containers have. */
function isOnlyInOriginal(instance: string, original: ClusterSpec, fork: ClusterSpec): boolean {
  if (original.topology === 'ha' && /^(scheduler|controller-manager)-\d$/.test(instance)) return true;
  return fork.containers !== 'runc' && /^(kube-proxy|pod-network|dns|metrics-server)-/.test(instance);
}
