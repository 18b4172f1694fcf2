import { existsSync } from 'node:fs';
import { isAbsolute, join, relative, resolve } from 'node:path';
import { chosenVersion, isBefore, type ReleaseChoice, storedVersion } from '@orrery/api/basics';
import {
  type ClusterSpec,
  type FieldEntry,
  flagsOfSpec,
  mapFields,
  UsageError,
  withoutDefaults,
} from '@orrery/cluster/basics';
import { replaceFile } from '@orrery/runtime';
import { entriesOf } from '../host/entries-of.driver.ts';
import { flagsToRemember, type GivenFlags } from '../options/remembered-flags.ts';
import { type ResolvedOptions, specOf } from '../options/up-options.ts';
import { CommandError } from '../terminal/terminal.ts';
import { removalCommand } from './cluster-entries.ts';
import type { ClusterRecord } from './cluster-record.ts';
import { keptSpec, withKept } from './earlier-defaults.ts';
import type { Cluster } from './known-clusters.driver.ts';
import { readRecord, updateRecord } from './record-file.driver.ts';
import { askedSpec, launcherFolder } from './released-files.driver.ts';

/** Layout of the data directory; a number that this code does not know is refused instead of guessed at. */
const directoryFormat = 1;
/** The flags from which the next `orrery up` starts; `undefined` where the data directory has no cluster yet. */
export function rememberedFlags(root: string): GivenFlags | undefined {
  const { asked, resolved } = readRecord(root);
  if (asked) {
    // Its value `preferred` of release 0.5.0 is rejected, and the other one changes nothing.
    const { 'classless-volumes': _, ...flags } = asked;
    return { ...flags, ...(asked.config && { config: resolve(root, asked.config) }) };
  }
  // Earlier releases stored only the resolved options. Those of a worker have no bus.
  return resolved?.bus && flagsToRemember(flagsOfSpec(withoutDefaults(askedSpec(resolved))), process.cwd());
}

/** The change of the record that remembers these flags. */
export function remembering(root: string, flags: GivenFlags): ClusterRecord {
  const lasting = flagsToRemember(flags, process.cwd());
  // A file in the data directory moves with it.
  const within = lasting.config && relative(root, lasting.config);
  const moving = within && !within.startsWith('..') && !isAbsolute(within) && { config: within };
  return { asked: { ...lasting, ...moving } };
}

export const ownConfigFile = 'cluster.yaml';

/** Gives a copy its specification as a file in its data directory, from which `orrery up` starts it. */
export async function writeOwnConfig(root: string, spec: ClusterSpec): Promise<void> {
  const { specText } = await import('../options/spec-text.ts');
  await replaceFile(join(root, ownConfigFile), specText(spec));
  await updateRecord(root, { asked: { config: ownConfigFile } });
}

/** The specification of a cluster's last start, with absolute paths, and with the contents of the wanted files. See `withContents`. */
export async function lastSpec(
  { root }: Cluster,
  options: ResolvedOptions,
  isWanted: (entry: FieldEntry) => boolean = () => false,
): Promise<{ spec: ClusterSpec; problems: string[] }> {
  const { withContents } = await import('@orrery/cluster/user-files');
  // Only `options` shows where the user has preferred a default to the kept value.
  const kept = mapFields(keptSpec(readRecord(root)), (value, _, field) =>
    field === 'featureGates' ? value : (options[field] ?? value),
  );
  const spec = { ...withKept(options.spec ?? specOf(options), kept), kubernetesVersion: storedVersion(options) };
  return withContents(withoutDefaults(spec), await launcherFolder(root), isWanted);
}

/** Throws `CommandError` for a directory whose data this version cannot read. */
export function checkFormat(root: string): void {
  const { format } = readRecord(root).directory ?? { format: directoryFormat };
  if (format === directoryFormat) return;
  throw new CommandError(
    `the data directory ${root} has format ${format}; this version of orrery reads format ${directoryFormat}. ` +
      `Start the version that wrote it, choose another directory with --data, or start over with ${removalCommand(root)}`,
  );
}

/** The change of the record that marks a directory as ours, with the Kubernetes version of its cluster. `before` is the record of one that may have had a cluster. */
export function marking(kubernetesVersion: string | undefined, before: ClusterRecord = {}): ClusterRecord {
  return { directory: { format: directoryFormat, kubernetesVersion, kept: keptSpec(before) } };
}

/** The version of the cluster in a data directory; `undefined` where none has run. */
export function storedRelease(root: string): ReleaseChoice | undefined {
  const { directory, resolved } = readRecord(root);
  const { kubernetesVersion } = directory ?? resolved ?? {};
  if (kubernetesVersion !== undefined) return { kubernetesVersion };
  // `orrery storage restore` writes neither options nor keys: its snapshot may be of any version.
  const hasRun = resolved !== undefined || existsSync(join(root, 'certificates.json'));
  return hasRun && entriesOf(join(root, 'services')).length > 0 ? { kubernetesVersion: storedVersion({}) } : undefined;
}

/** The options with the version of the data directory. Only an upgrade may ask for another, and only for a later one. Throws `UsageError`. */
export function withStoredRelease<T extends ReleaseChoice>(asked: T, root: string, isUpgrade = false): T {
  const stored = storedRelease(root);
  if (stored === undefined) return asked;
  if (asked.kubernetesVersion === undefined) return { ...asked, ...stored };
  const [from, to] = [chosenVersion(stored), chosenVersion(asked)];
  const state = `the cluster in ${root} is Kubernetes ${from}`;
  if (isBefore(to, from)) throw new UsageError(`${state} and cannot be downgraded to ${to}; start a new cluster`);
  if (from === to || isUpgrade) return asked;
  throw new UsageError(`${state}; orrery upgrade --kubernetes-version ${to} upgrades it`);
}

export function wrongDriver(root: string, runs: 'in' | 'without'): UsageError {
  const cure = 'choose another name or directory, or move it with orrery snapshot export and --from';
  return new UsageError(`the cluster in ${root} runs ${runs} Docker; ${cure}`);
}
