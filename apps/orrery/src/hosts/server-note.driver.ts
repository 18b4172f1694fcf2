import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { ServerList } from './server-list.ts';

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
