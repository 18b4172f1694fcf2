import type { Disk, Logger } from '@orrery/runtime';

/** What a restart continues from. Records are numbered from 0. */
export interface Checkpoint<Tail> {
  /** Number of the next record to be read. */
  readonly end: number;
  /** By destination, the first record that it has not acknowledged. */
  readonly cursors: Readonly<Record<string, number>>;
  readonly tails: readonly Tail[];
}

const path = 'checkpoint.json';

/** A missing or damaged one is empty: the logs are read from their start. */
export async function readCheckpoint<Tail>(disk: Disk, logger: Logger): Promise<Checkpoint<Tail>> {
  const empty = { end: 0, cursors: {}, tails: [] };
  await disk.removeUnfinished?.('');
  const bytes = await disk.readFile(path);
  if (!bytes) return empty;
  try {
    const { end, cursors, tails } = JSON.parse(new TextDecoder().decode(bytes));
    if (!Number.isSafeInteger(end) || !cursors || !Array.isArray(tails)) throw new Error('fields are missing');
    return { end, cursors, tails };
  } catch (error) {
    logger.warn('damaged checkpoint ignored', { path, error });
    return empty;
  }
}

export function writeCheckpoint(disk: Disk, checkpoint: Checkpoint<unknown>): Promise<void> {
  return disk.writeFile(path, Buffer.from(JSON.stringify(checkpoint)));
}
