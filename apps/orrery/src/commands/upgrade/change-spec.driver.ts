import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type ClusterSpec, readSpec } from '@orrery/cluster';
import {
  decisionsOf,
  fieldEntries,
  mapFields,
  type SpecField,
  UsageError,
  withoutDefaults,
  withoutFields,
  withoutUsual,
} from '@orrery/cluster/basics';
import { errorMessage, FileDisk } from '@orrery/runtime';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { configFileOf } from '../../data-directory/cluster-entries.ts';
import { keptSpec, withKept } from '../../data-directory/earlier-defaults.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { ownConfigFile, rememberedFlags, writeOwnConfig } from '../../data-directory/stored-spec.driver.ts';
import { StartError } from '../../drivers/native/launch.driver.ts';
import { checkCopiedSpec, withReloadedFiles } from '../../launcher/servers/copied-spec.driver.ts';
import { type SharedSpec, sharedSpecOf } from '../../launcher/servers/shared-spec.ts';
import { UpgradeError } from '../../launcher/take-over/take-over.ts';
import { offeredSpecFile } from '../../launcher/verbs/own-commands.driver.ts';
import { optionsOfSpec, type ResolvedOptions, specOf } from '../../options/up-options.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { askedOptions } from '../up/asked-options.driver.ts';
import { checkFixedOptions } from '../up/fixed-options.ts';
import { upCall } from '../up/up-choices.ts';
import { upAsStep } from '../up/up-command.driver.ts';
import { checkKeyChange } from './key-change.ts';
import { relaunch } from './upgrade-command.driver.ts';
import { guardQuorum, stoppedServer } from './upgrade-hosts.ts';

/** Running processes and pods depend on these, so a file may repeat them or leave them out. */
const keptFields: readonly SpecField[] = [
  'kubernetesVersion',
  'bus',
  'containers',
  'processes',
  'port',
  'dualStack',
  'cni',
  'hostPaths',
];
/** The cluster lacks a server meanwhile, so it does not get the whole of an upgrade's time. */
const startTimeoutMaxMs = 120_000;

/** Restarts this server with what `orrery up --config FILE` would start, and returns that for the other servers. Throws `UpgradeError` after putting it back. */
export async function changeSpec(
  cluster: Cluster,
  file: string,
  timeoutMs: number,
  terminal: Terminal,
): Promise<SharedSpec> {
  const { root } = cluster;
  const { resolved: running } = readRecord(root);
  if (!running?.nodeIps || running.joined)
    throw new UsageError('--config needs a server with --node-ip; for others, run orrery down and orrery up --config');
  if (!(await isRunning(cluster.adminSocket))) throw new UsageError(stoppedServer);
  const shared = file === offeredSpecFile(root) ? takeOffer(file) : await sharedSpecIn(root, file, running, terminal);
  checkCopiedSpec(shared.spec);
  checkFixedOptions(root, optionsOfSpec(withOwnFields(shared.spec, running)));
  await guardQuorum(root, terminal);

  const config = join(root, ownConfigFile);
  const restoreFiles = await savedFiles(root);
  const deadline = Math.min(timeoutMs, startTimeoutMaxMs);
  try {
    const spec = await withReloadedFiles(root, shared, terminal);
    // Before the start, which may write with a new key: a power cut must not lose that.
    await writeOwnConfig(root, withOwnFields(spec, running));
    const options = optionsOfSpec(readSpec(config).spec);
    await relaunch(cluster, replacing(options), deadline, terminal);
  } catch (cause) {
    terminal.note('putting the earlier specification back');
    await restoreFiles();
    const outcome = await startAgain(cluster, running, timeoutMs, terminal).then(
      () => 'it runs its earlier specification again',
      (error: unknown) => `it has its earlier specification again, but did not start with it: ${errorMessage(error)}`,
    );
    // The advice around a launcher's own reason no longer holds.
    const reason = errorMessage(cause instanceof StartError ? (cause.cause ?? cause) : cause);
    throw new UpgradeError(`this server did not become healthy; ${outcome}\n${reason}`, { cause });
  }
  const { node } = new ClusterHosts(root).own();
  terminal.result({ host: node, config }, `${node} runs the new specification, and keeps it in ${config}`);
  return shared;
}

/** The shared specification, with what this server chooses for itself and what cannot change while it runs. */
function withOwnFields(shared: ClusterSpec, running: ResolvedOptions): ClusterSpec {
  const own = decisionsOf('server', specOf(running)).map(({ field }) => field);
  return { ...withoutFields(shared, keptFields), ...only(running, [...own, ...keptFields]) };
}

function takeOffer(file: string): SharedSpec {
  const offer = JSON.parse(readFileSync(file, 'utf8'));
  rmSync(file);
  return offer;
}

async function sharedSpecIn(root: string, file: string, running: ResolvedOptions, terminal: Terminal) {
  const written = readSpec(file).spec;
  const changed = keptFields.find((field) => isChanged(field, written, running));
  if (changed)
    throw new UsageError(`${file} changes ${changed}, which orrery upgrade --config cannot do; leave that field out`);
  // They are this host's own, whatever the file says, and some fields need them.
  const { nodeIps = [], nodeNames } = running;
  const flags = { config: file, 'node-ip': nodeIps.join(), ...(nodeNames && { 'node-names': nodeNames.join() }) };
  const { options: asked } = await askedOptions(upCall(flags, terminal), rememberedFlags(root) ?? {}, false);
  // A field that restates its default stays, since it overrides what a server of an earlier release keeps.
  const wanted = withKept({ ...asked, ...only(running, keptFields) }, keptSpec(readRecord(root)));
  const shared = sharedSpecOf(specOf(wanted));
  for (const warning of shared.warnings) terminal.warn(warning);
  const before = sharedSpecOf(withoutDefaults(specOf(running))).spec;
  const dropped = fieldEntries.map(([field]) => field).filter((field) => field in before && !(field in shared.spec));
  if (dropped.length > 0) terminal.warn(`the servers lose ${dropped.join(', ')}`);
  await checkKeyChange(root, running, shared.spec);
  return shared;
}

function isChanged(field: SpecField, written: ClusterSpec, running: ClusterSpec): boolean {
  const [wanted, current] = [written, running].map((spec) => withoutUsual(spec)[field]);
  const isLeftToHost = written[field] === undefined || written[field] === 'auto';
  return !isLeftToHost && !isDeepStrictEqual(wanted, current);
}

function only(spec: ClusterSpec, fields: readonly SpecField[]): ClusterSpec {
  return mapFields(spec, (value, _, field) => (fields.includes(field) ? value : undefined));
}

/** As changes of other options, of which no field is left. */
function replacing<T extends ClusterSpec>(options: T): T {
  return { ...Object.fromEntries(fieldEntries.map(([field]) => [field, undefined])), ...options };
}

/** The result writes the stored specification back. */
async function savedFiles(root: string): Promise<() => Promise<void>> {
  const disk = new FileDisk(root);
  const { asked } = readRecord(root);
  const names = [...fieldEntries.flatMap(([, { flag, kind }]) => (kind.file ? configFileOf(flag) : [])), ownConfigFile];
  const files = await Promise.all(names.map(async (name) => ({ name, content: await disk.readFile(name) })));
  return async () => {
    for (const { name, content } of files) if (content) await disk.writeFile(name, content);
    await updateRecord(root, { asked });
  };
}

async function startAgain(cluster: Cluster, earlier: ResolvedOptions, timeoutMs: number, terminal: Terminal) {
  if (await isRunning(cluster.adminSocket))
    return void (await relaunch(cluster, replacing(earlier), timeoutMs, terminal));
  const flags = { data: cluster.root, port: `${earlier.port}`, timeout: `${Math.ceil(timeoutMs / 1_000)}s` };
  await upAsStep(flags, terminal);
}
