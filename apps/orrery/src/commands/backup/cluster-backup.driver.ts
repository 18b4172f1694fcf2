import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import {
  type ClusterSpec,
  type FlagValues,
  fitToMode,
  flagsOfSpec,
  flagWords,
  rejectionsOf,
  specHeader,
} from '@orrery/cluster/basics';
import { withContents } from '@orrery/cluster/user-files';
import { FileDisk } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { oneOf } from '../../command-line/option-values.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions, updateRecord } from '../../data-directory/record-file.driver.ts';
import { askedSpec } from '../../data-directory/released-files.driver.ts';
import { bumpRevision } from '../../data-directory/revision-bump.ts';
import { lastSpec, marking, remembering, writeOwnConfig } from '../../data-directory/stored-spec.driver.ts';
import { createCluster, vacate } from '../../drivers/create-cluster.driver.ts';
import { ignoreInGit } from '../../host/git-ignore.driver.ts';
import { type ResolvedOptions, specOf } from '../../options/up-options.ts';
import { quoted } from '../../terminal/quoted.ts';
import { CommandError, type Terminal } from '../../terminal/terminal.ts';
import { FolderNotEmptyError, restoreMembers, statusOf } from '../storage/storage-command.driver.ts';
import { FORMAT, files, type Manifest, readBackup } from './backup-folder.driver.ts';

/** A running cluster, as a backup needs it. */
export interface BackupSource {
  /** Writes the storage file. */
  save(path: string): Promise<unknown>;
  /** `problems` names the files that the specification lacks. */
  describe(): Promise<
    Pick<Manifest, 'options' | 'hasDeployedNodes'> & { keys: Map<string, Buffer>; problems: string[] }
  >;
}

/** Throws `NotRunningError`. */
export async function launchedSource(cluster: Cluster): Promise<BackupSource> {
  await askAdmin(cluster.adminSocket, ['status']);
  const options = lastOptions(cluster);
  if (!options?.storageReplicas || rejectionsOf('restore', options).length > 0)
    throw new CommandError('no storage service runs here; back up where the objects are kept');
  return {
    save: (path) => askAdmin(cluster.adminSocket, ['backup', path]),
    describe: async () => {
      const keys = await keysOf(cluster, options);
      // The encryption configuration has a file of its own.
      const { spec, problems } = await lastSpec(cluster, options, ({ flag }) => flag !== 'encryption-provider-config');
      return { options: { ...options, owner: undefined, spec: { ...specHeader, ...spec } }, keys, problems };
    },
  };
}

/** Saves all that a running cluster cannot make anew into a new folder: its objects, its authorities and keys, and the keys of what it stores encrypted. */
export async function backUp(
  source: BackupSource,
  target: string,
  allowsIncomplete: boolean,
  terminal: Terminal,
): Promise<void> {
  const folder = resolve(target);
  if (existsSync(folder)) {
    const state = existsSync(join(folder, files.manifest)) ? '' : ', and is not a complete backup';
    throw new CommandError(
      `${folder} exists already${state}; a backup never replaces anything, so choose another name`,
    );
  }
  mkdirSync(dirname(folder), { recursive: true });
  mkdirSync(folder, { mode: 0o700 });
  try {
    ignoreInGit(folder, ['*']);
    await source.save(join(folder, files.storage));
    const { revision } = await statusOf(join(folder, files.storage), false);
    const { keys, problems, ...described } = await source.describe();
    const checksums = Object.fromEntries([...keys].map(([name, content]) => [name, hash('sha256', content)]));
    const manifest: Manifest = { format: FORMAT, ...described, checksums };
    await writeAll(folder, [...keys, [files.manifest, Buffer.from(`${JSON.stringify(manifest, undefined, 2)}\n`)]]);
    const { keyProblem } = await import('./key-check.driver.ts');
    const encryption = keys.has(files.encryption) ? join(folder, files.encryption) : undefined;
    const problem = await keyProblem(join(folder, files.storage), encryption);
    const gaps = [...problems.map((one) => `the backup lacks a file: ${one}`), ...(problem ? [problem] : [])];
    if (gaps.length > 0 && !allowsIncomplete)
      throw new CommandError([...gaps, 'nothing was saved; --allow-incomplete keeps such a backup'].join('\n'));
    for (const gap of gaps) terminal.warn(gap);
    terminal.result(
      { folder, revision, keyProblem: problem },
      `saved revision ${revision} and ${problem ? "this server's" : "the cluster's"} keys in ${target}; keep it secret`,
    );
  } catch (error) {
    rmSync(folder, { recursive: true });
    throw error;
  }
}

/** Makes a data folder from a backup, whole or not at all. `topology`: another one than the cluster had. */
export async function restore(
  cluster: Cluster,
  source: string,
  choices: { readonly topology: string | undefined; readonly 'same-config': boolean; readonly driver?: string },
  terminal: Terminal,
): Promise<void> {
  const { root, name } = cluster;
  const { options, keys, hasDeployedNodes } = readBackup(source);
  if (hasDeployedNodes)
    throw new CommandError(
      `the Services of ${source} have the addresses of a deployment with real nodes; orrery deployment write --from restores it into another`,
    );
  const sameConfig = choices['same-config'] !== false;
  const encryption = keys.has(files.encryption) ? files.encryption : undefined;
  const { spec, warnings } = restoredSpec(options, choices, sameConfig);
  const { spec: contained, problems } = withContents({ ...spec, encryptionProviderConfig: undefined }, '.');
  if (sameConfig && problems.length > 0)
    throw new CommandError([...problems, 'the backup lacks it; --same-config=false restores without it'].join('\n'));
  const config = sameConfig && { ...contained, encryptionProviderConfig: encryption };
  const count = spec.topology === 'ha' ? 3 : (spec.storageReplicas ?? 1);
  const members = Array.from({ length: count }, (_, index) => `storage-${index + 1}`);
  const driver =
    choices.driver === undefined ? [] : ['--driver', oneOf('driver', choices.driver, ['native', 'docker'])];
  if ((await vacate(root, 'restore', terminal)).length > 0) throw new FolderNotEmptyError(root);
  const flags = flagsOfSpec({ ...spec, encryptionProviderConfig: encryption && join(root, encryption) });
  let revision: unknown;
  const fill = async (): Promise<void> => {
    ({ revision } = await restoreMembers(root, join(source, files.storage), {
      members,
      bumpRevision,
      skipHashCheck: false,
    }));
    await writeAll(root, [...keys]);
    await updateRecord(root, { ...marking(options.kubernetesVersion), ...remembering(root, flags) });
    if (config) await writeOwnConfig(root, config);
  };
  await createCluster(cluster, { way: 'restore', fill }, terminal);
  const place = name === undefined ? ['--data', root] : [name];
  const start = ['orrery', 'up', ...place, ...driver, ...(config ? [] : wordsOf(flags))];
  for (const warning of warnings) terminal.warn(warning);
  terminal.result(
    { data: root, revision, start },
    `restored into ${root}; start it with`,
    `  ${start.map(quoted).join(' ')}`,
  );
}

/** `topology`: another one than the cluster had. */
function restoredSpec(
  options: ResolvedOptions,
  { topology, driver }: { readonly topology: string | undefined; readonly driver?: string },
  sameConfig: boolean,
) {
  const layout: ClusterSpec | undefined =
    topology === undefined
      ? undefined
      : { topology: oneOf('topology', topology, ['single', 'ha'] as const), storageReplicas: undefined };
  const original = { ...(options.spec ?? specOf(options)), ...layout };
  const spec = specOf({
    ...original,
    ...(original.topology === 'ha' && original.bus === 'memory' && { bus: undefined }),
    ...(original.topology !== 'ha' && !original.processes && { nodeProcesses: undefined }),
    // The container has none of the host's files.
    ...(driver === 'docker' && { hostPaths: undefined }),
  });
  return {
    spec: fitToMode('restore', spec, { sameConfig }).spec,
    warnings: fitToMode('restore', askedSpec(spec), { sameConfig }).warnings,
  };
}

/** As a user types them: `--nodes 3`. */
function wordsOf(flags: FlagValues): string[] {
  return flagWords(flags).flatMap((word) => word.split(/=(.*)/s, 2));
}

async function keysOf(cluster: Cluster, options: ResolvedOptions): Promise<Map<string, Buffer>> {
  const keys = new Map([[files.keys, readFileSync(join(cluster.root, files.keys))]]);
  const { encryptionProviderConfig: path } = (await lastSpec(cluster, options)).spec;
  if (path && typeof path === 'string') keys.set(files.encryption, readFileSync(path));
  return keys;
}

async function writeAll(folder: string, contents: readonly (readonly [string, Buffer])[]): Promise<void> {
  for (const [name, content] of contents) await new FileDisk(folder).writeFile(name, content);
}
