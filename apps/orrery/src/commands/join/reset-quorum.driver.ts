import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { FileDisk, systemIds } from '@orrery/runtime';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import type { Call } from '../../command-line/command.ts';
import { FolderLock } from '../../data-directory/folder-lock.driver.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { bumpRevision } from '../../data-directory/revision-bump.ts';
import { ownServer } from '../../data-directory/server-list.ts';
import { afterReset } from '../../launcher/servers/cluster-identity.ts';
import { askServers } from '../../launcher/servers/server-requests.ts';
import { restoreMembers, writeOfflineBackup } from '../storage/storage-command.driver.ts';

const work = 'quorum-reset';

/** Begins storage anew from this server's copy. An interrupted reset can be repeated. */
export async function resetQuorum({ values, terminal }: Call): Promise<void> {
  const { root, adminSocket } = chosenCluster(values);
  const note = readRecord(root).server;
  const own = note && ownServer(note);
  if (!own || own.state === 'joining')
    throw new UsageError(`${root} contains no full member of a cluster with several servers`);
  if (await isRunning(adminSocket)) throw new UsageError('this server is running; stop it with orrery down first');
  const lock = await FolderLock.acquire(root, 'command');
  const certificates = JSON.parse(new TextDecoder().decode(await new FileDisk(root).readFile('certificates.json')));
  const others = note.list.servers.filter((server) => server !== own);
  const [running] = await askServers(others, certificates, note.list);
  if (running)
    throw new UsageError(
      `the server ${ownServer(running)?.node} is running, and the cluster would split; stop it with orrery down, or start this one`,
    );
  const member = `storage-${own.number}`;
  // Before anything changes: the member's directory may be damaged.
  await prepareStorage(root, member);
  // Before the new storage is in place, so that it never meets the old members.
  const list = afterReset(note.list, own.number, systemIds.uuid());
  await updateRecord(root, { server: { ...note, list } });
  await replaceStorage(root, member);
  lock.release();
  const lost = others.map(({ node }) => node);
  terminal.warn('writes and events that had not reached this server are lost');
  terminal.result(
    { node: own.node, lost },
    `${own.node} is the only server now; run orrery up, and then orrery host remove for each lost host: ${lost.join(', ')}`,
  );
}

/** Writes `quorum-reset/new`. Without the member's directory, an interrupted reset has done so. */
async function prepareStorage(root: string, member: string): Promise<void> {
  const disk = new FileDisk(root);
  if (existsSync(join(root, 'services', member))) {
    const file = join(root, `${work}.db`);
    await Promise.all([disk.remove(work), disk.remove(`${work}.db`)]);
    await writeOfflineBackup(root, member, file);
    await restoreMembers(join(root, work, 'new'), file, {
      members: [member],
      member,
      bumpRevision,
      skipHashCheck: false,
    });
    await disk.remove(`${work}.db`);
  }
}

/** The member's earlier directory stays in `quorum-reset/old`. */
async function replaceStorage(root: string, member: string): Promise<void> {
  const disk = new FileDisk(root);
  const live = `services/${member}`;
  if (existsSync(join(root, live))) await disk.rename(live, `${work}/old`);
  await disk.rename(`${work}/new`, live);
}
