import type { LogPoint } from '@orrery/raft';
import type { Host } from '@orrery/runtime';
import { type FolderOwner, readDataFormat } from '../data-folder/data-format.ts';
import { openDataFolder } from '../data-folder/open-data-folder.ts';
import { StateMachine } from '../state-machine/state-machine.ts';
import { WalDamageError } from '../wal/wal-errors.ts';
import { Backup } from './backup.ts';

export type MemberHost = Pick<Host, 'disk' | 'random' | 'logger'>;

/** A member that lacks writes which it has acknowledged is no source for a new cluster. */
class IncompleteMemberError extends Error {
  override readonly name = 'IncompleteMemberError';
  constructor(member: string, damage: string) {
    super(`${member} lacks acknowledged writes (${damage}); use an intact member, or restore a backup`);
  }
}

/**
 * A backup of a stopped member, for a cluster that has lost its quorum. It includes the entries that the member does not know to be committed, because
 * the leader may have acknowledged them. Throws `IncompleteMemberError`, and what else `openDataFolder` throws.
 */
export async function* offlineBackup(host: MemberHost, owner: FolderOwner): AsyncGenerator<Uint8Array> {
  const { state, entries } = await readIntact(host, owner);
  for (const entry of entries) state.applyEntry(entry);
  yield* (await Backup.plan(state.store.freeze(), async () => undefined)).chunks();
}

/** The last entry of a stopped member's log. Throws as `offlineBackup` does. */
export async function offlineLogEnd(host: MemberHost, owner: FolderOwner): Promise<LogPoint> {
  const { term, index } = (await readIntact(host, owner)).last;
  return { term, index };
}

async function readIntact(host: MemberHost, owner: FolderOwner) {
  if ((await readDataFormat(host.disk, owner)).kind === 'none')
    throw new IncompleteMemberError(owner.member, 'its directory is empty');
  const state = new StateMachine();
  const restore = (chunks: AsyncIterable<Uint8Array>) => state.restore(chunks);
  const { wal, snapshots, snapshot, recovered, repair } = await openDataFolder({
    ...host,
    owner,
    wal: {},
    firstConfiguration: undefined,
    restore,
  }).catch((error: unknown) => {
    throw error instanceof WalDamageError ? new IncompleteMemberError(owner.member, error.message) : error;
  });
  await snapshots.close();
  await wal.close();
  if (repair) throw new IncompleteMemberError(owner.member, `its repair has not finished: ${repair.cause}`);
  const last = recovered.entries.at(-1) ?? snapshot;
  if (!last) throw new IncompleteMemberError(owner.member, 'its log is empty');
  return { state, entries: recovered.entries, last };
}
