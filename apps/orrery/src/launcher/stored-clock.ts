import { UsageError } from '@orrery/cluster/basics';
import type { AdjustableTime, Disk, Milliseconds } from '@orrery/runtime';

/** Absent while the cluster follows the real time. */
const clockFile = 'clock.json';

interface StoredClock {
  /** The cluster's clock less the real one, so that a restart does not set it back. */
  readonly offsetMs: Milliseconds;
  /** The offset is that of the end of an advance which has not finished. */
  readonly isAdvancing: boolean;
}

/** Throws `UsageError`. */
export async function readClock(disk: Disk): Promise<StoredClock | undefined> {
  const bytes = await disk.readFile(clockFile);
  if (bytes === undefined) return undefined;
  const text = Buffer.from(bytes).toString();
  const [, offset] = /"offsetMs":\s*(-?\d{1,15})\b/.exec(text) ?? [];
  if (offset === undefined)
    throw new UsageError(`${clockFile} in the data directory is damaged; delete it to use the real time`);
  return { offsetMs: Number(offset), isAdvancing: /"isAdvancing":\s*true/.test(text) };
}

/** `ahead`: the advance that is about to begin. Throws `DiskFullError`. */
export async function writeClock(disk: Disk, time: AdjustableTime | undefined, ahead: Milliseconds = 0): Promise<void> {
  if (time === undefined) return;
  if (time.followsRealTime && ahead === 0) return disk.remove(clockFile);
  const stored: StoredClock = {
    offsetMs: Math.ceil(time.now() + ahead - time.real.clock.now()),
    isAdvancing: ahead > 0,
  };
  await disk.writeFile(clockFile, Buffer.from(`${JSON.stringify(stored)}\n`));
}
