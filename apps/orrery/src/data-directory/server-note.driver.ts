import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { FileDisk } from '@orrery/runtime';
import type { Server, ServerList } from './server-list.ts';

/** What a server knows of its cluster without a quorum. */
export interface ServerNote {
  /** This server's. */
  readonly number: number;
  /** As this server has last seen it. */
  readonly list: ServerList;
}

export const serverNoteFile = 'servers.json';

/** `undefined` unless the data directory is a server's, in a cluster that has had several. */
export function readServerNote(root: string): ServerNote | undefined {
  const file = join(root, serverNoteFile);
  return statSync(file, { throwIfNoEntry: false }) && JSON.parse(readFileSync(file, 'utf8'));
}

export function writeServerNote(root: string, note: ServerNote): Promise<void> {
  return new FileDisk(root).writeFile(serverNoteFile, Buffer.from(`${JSON.stringify(note)}\n`));
}

/** `undefined` once it has been removed. */
export function ownServer({ number, list }: ServerNote): Server | undefined {
  return list.servers.find((server) => server.number === number);
}
