import { isAbsolute, join, relative, resolve } from 'node:path';
import type { ClusterSpec, FieldEntry } from '@orrery/cluster/basics';
import { flagsOfSpec } from '@orrery/cluster/basics';
import { replaceFile } from '@orrery/runtime';
import type { GivenFlags } from '../options/remembered-flags.ts';
import { flagsToRemember } from '../options/remembered-flags.ts';
import { specOf } from '../options/up-options.ts';
import type { ClusterRecord, StoredOptions } from './cluster-record.ts';
import type { Cluster } from './known-clusters.driver.ts';
import { readRecord, updateRecord } from './record-file.driver.ts';
import { askedSpec, launcherFolder } from './released-files.driver.ts';

/** The flags from which the next `orrery up` starts; `undefined` where the data directory has no cluster yet. */
export function rememberedFlags(root: string): GivenFlags | undefined {
  const { asked, resolved } = readRecord(root);
  if (asked) return { ...asked, ...(asked.config && { config: resolve(root, asked.config) }) };
  // Earlier releases stored only the resolved options. Those of a worker have no bus.
  return resolved?.bus && flagsToRemember(flagsOfSpec(askedSpec(resolved)), process.cwd());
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
  options: StoredOptions,
  isWanted: (entry: FieldEntry) => boolean = () => false,
): Promise<{ spec: ClusterSpec; problems: string[] }> {
  const { withContents } = await import('@orrery/cluster/user-files');
  return withContents(options.spec ?? specOf(options), await launcherFolder(root), isWanted);
}
