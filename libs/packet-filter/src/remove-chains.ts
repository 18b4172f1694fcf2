import { BatchLimit } from './batch-limit.ts';
import type { PacketFilter, Table } from './packet-filter.ts';
import { restoreInputs, withBodies } from './table-change.ts';

/** Takes away chains of ours: `owned` tells them by name. Jumps into them must have been removed before. */
export async function removeChains(
  filter: PacketFilter,
  tables: readonly Table[],
  owned: (chain: string) => boolean,
): Promise<void> {
  const limit = new BatchLimit();
  for (const table of tables) {
    await limit.fit(async () => {
      const before = new Map((await filter.chains(table)).filter(withBodies(owned)).map((chain) => [chain, []]));
      const change = { table, before, after: new Map(), entries: [], bodies: new Map() };
      for (const input of restoreInputs(change, limit.linesMax)) await filter.restore(input);
    });
  }
}
