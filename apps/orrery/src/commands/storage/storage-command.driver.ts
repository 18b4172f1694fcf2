import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { type ClusterLayout, clusterLayout, clusterName, UsageError } from '@orrery/cluster/basics';
import { createLogger, FileDisk, systemRandom } from '@orrery/runtime';
import { type BackupStatus, backupStatus, offlineBackup, restoreBackup } from '@orrery/storage';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { openForReading, writeNewFile } from '../../data-directory/backup-file.driver.ts';
import { whileLocked } from '../../data-directory/folder-lock.driver.ts';
import { makeDataFolder } from '../../data-directory/folder-owner.driver.ts';
import { readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { checkFormat, marking } from '../../data-directory/stored-spec.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { snapshotTable } from './snapshot-table.ts';
import type { RestoreChoices } from './storage-flags.ts';

/** Has the running cluster write its state into a new file, or takes that of a stopped `member`, and reads it back. */
export async function storageBackup(
  layout: ClusterLayout,
  file: string,
  terminal: Terminal,
  member?: string,
): Promise<void> {
  const path = resolve(file);
  if (member !== undefined) await backUpStopped(layout, member, path);
  else await askAdmin(layout.adminSocket, ['backup', path]);
  const { revision } = await statusOf(path, false);
  terminal.result({ file: path, revision }, `saved ${file} at revision ${revision}`);
}

async function backUpStopped(layout: ClusterLayout, member: string, path: string): Promise<void> {
  if (!/^storage-\d+$/.test(member) || !existsSync(layout.service(member)))
    throw new UsageError(`--from-member names a storage member, such as storage-1; ${layout.root} has no ${member}`);
  await whileLocked(layout.root, [], () => writeOfflineBackup(layout.root, member, path));
}

export async function storageSnapshotStatus(file: string, skipHashCheck: boolean, terminal: Terminal): Promise<void> {
  const status = await statusOf(resolve(file), skipHashCheck);
  const { hash, revision, totalKeys: totalKey, totalBytes: totalSize } = status;
  terminal.result({ hash, revision, totalKey, totalSize }, snapshotTable(status));
}

export async function storageRestore(
  root: string,
  file: string,
  choices: RestoreChoices,
  terminal: Terminal,
): Promise<void> {
  const { places, keys, leases, revision, authentication } = await restoreMembers(root, file, choices);
  for (const place of places) terminal.note(`restored ${place.member} into ${place.folder}`);
  terminal.result({ members: places, keys, leases, revision }, `${keys} keys, ${leases} leases, revision ${revision}`);
  if (authentication) terminal.note('its users and roles were left out: storage has none');
}

/** Makes the data folders of a new cluster's storage members, all or none. Throws `FolderNotEmptyError`. */
export async function restoreMembers(root: string, file: string, choices: RestoreChoices) {
  const { members, member, ...options } = choices;
  const backup = await openForReading(resolve(file));
  try {
    const places = member === undefined ? await placesIn(root, members) : [{ member, folder: root }];
    for (const { folder } of places) claimEmptyFolder(folder);
    const folders = places.map((place) => ({ member: place.member, disk: new FileDisk(place.folder) }));
    const parts = { random: systemRandom, logger: createLogger({ level: 'warn' }) };
    const restored = await restoreBackup(backup, { cluster: clusterName, members, folders }, parts, options).catch(
      (error: unknown) => {
        for (const { folder } of places) rmSync(folder, { recursive: true });
        throw error;
      },
    );
    return { ...restored, places };
  } finally {
    await backup.close();
  }
}

/** The place for a restored member holds something already. Nothing was changed. */
export class FolderNotEmptyError extends Error {
  override readonly name = 'FolderNotEmptyError';
  constructor(folder: string) {
    super(`${folder} is not empty: stop the cluster and move it away, or restore into another directory`);
  }
}

function claimEmptyFolder(folder: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  if (readdirSync(folder).length > 0) throw new FolderNotEmptyError(folder);
}

/** Where `orrery up` looks for the members' data. */
async function placesIn(root: string, members: readonly string[]): Promise<{ member: string; folder: string }[]> {
  checkFormat(root);
  makeDataFolder(root);
  const record = readRecord(root);
  await updateRecord(root, marking(record.directory?.kubernetesVersion, record));
  return members.map((member) => ({ member, folder: clusterLayout(root).service(member) }));
}

export async function statusOf(path: string, skipHashCheck: boolean): Promise<BackupStatus> {
  const file = await openForReading(path);
  try {
    return await backupStatus(file, { skipHashCheck });
  } finally {
    await file.close();
  }
}

/** Writes a stopped member's state into a new file. The caller holds the lock of the data directory. */
export function writeOfflineBackup(root: string, member: string, file: string): Promise<void> {
  const folder = clusterLayout(root).service(member);
  const host = { disk: new FileDisk(folder), random: systemRandom, logger: createLogger({ level: 'warn' }) };
  return writeNewFile(file, offlineBackup(host, { cluster: clusterName, member, folder }));
}
