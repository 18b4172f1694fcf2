import type { Host } from '@orrery/runtime';
import type { FolderOwner } from '../data-folder/data-format.ts';
import { openDataFolder } from '../data-folder/open-data-folder.ts';
import { StateMachine } from '../state-machine/state-machine.ts';
import { Backup } from './backup.ts';

/**
 * A backup of a stopped member, for a cluster that has lost its quorum. It includes the entries that the member does not know to be committed, because
 * the leader may have acknowledged them. Throws what `openDataFolder` throws.
 */
export async function* offlineBackup(
  host: Pick<Host, 'disk' | 'random' | 'logger'>,
  owner: FolderOwner,
): AsyncGenerator<Uint8Array> {
  const state = new StateMachine();
  const restore = (chunks: AsyncIterable<Uint8Array>) => state.restore(chunks);
  const { wal, snapshots, recovered } = await openDataFolder({
    ...host,
    owner,
    wal: {},
    firstConfiguration: undefined,
    restore,
  });
  await snapshots.close();
  await wal.close();
  for (const entry of recovered.entries) state.applyEntry(entry);
  yield* (await Backup.plan(state.store.freeze(), async () => undefined)).chunks();
}
