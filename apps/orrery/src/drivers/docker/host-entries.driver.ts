import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '@orrery/runtime';
import { containerRoot } from '../../channels/container-link/container-layout.ts';
import type { ListedFile } from '../../channels/container-link/link-requests.ts';
import type { DockerNote } from '../../data-directory/cluster-record.ts';
import { runtimeOptionsFile } from '../../data-directory/initial-snapshot.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord, recordFile, recordText } from '../../data-directory/record-file.driver.ts';
import { wrongDriver } from '../../data-directory/stored-spec.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { Link } from './link.driver.ts';
import { sendFile, sendText } from './link-files.driver.ts';

/** A cluster's keys and objects, as `orrery restore` and `orrery storage restore` write them. */
const restoredEntries = ['certificates.json', 'services'];
/** Only a cluster or a node that has run on this host has these. */
const nativeEntries = ['node-credentials.json', 'nats', 'nodes', 'snapshots'];

/** The entries of a new data directory that belong in the volume. Without Orrery's mark, such names may be the user's. Throws `UsageError`. */
export async function entriesToMove({ root, archives }: Cluster, found: readonly string[]): Promise<string[]> {
  const { directory, resolved, server } = readRecord(root);
  const isMarked = directory !== undefined || found.includes('node-credentials.json') || found.includes('join-id');
  if (resolved || server || (isMarked && found.some((name) => nativeEntries.includes(name))))
    throw wrongDriver(root, 'without');
  const hasImages =
    found.includes('images') && (await (await import('@orrery/container-runtime')).archivedImages(archives)).length > 0;
  return found.filter((name) => (isMarked && restoredEntries.includes(name)) || (hasImages && name === 'images'));
}

/** Copies entries into the container's data directory. Users put `container-runtime.json` on this host, so each start makes its copy the same. */
export async function sendEntries(
  link: Link,
  { root }: Cluster,
  { name }: DockerNote,
  entries: readonly string[],
  terminal: Terminal,
): Promise<void> {
  const send = async (path: string): Promise<void> => {
    if (!statSync(join(root, path)).isDirectory())
      return sendFile(link, join(root, path), `${containerRoot(name)}/${path}`, terminal);
    for (const entry of entriesOf(join(root, path))) await send(`${path}/${entry}`);
  };
  for (const entry of entries) await send(entry);
  const { directory } = readRecord(root);
  if (directory && entries.some((entry) => restoredEntries.includes(entry)))
    await sendText(link, recordText({ directory }), `${containerRoot(name)}/${recordFile}`);
  if (existsSync(join(root, runtimeOptionsFile))) return send(runtimeOptionsFile);
  const path = `${containerRoot(name)}/${runtimeOptionsFile}`;
  if ((await link.ask<ListedFile[]>({ kind: 'list', path })).length === 0) return;
  await link
    .ask({ kind: 'remove', path })
    .catch((error: unknown) =>
      terminal.warn(`the deleted ${runtimeOptionsFile} stays in force: ${errorMessage(error)}`),
    );
}
