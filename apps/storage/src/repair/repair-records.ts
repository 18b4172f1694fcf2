import type { Disk, Logger, Random } from '@orrery/runtime';
import { DIVERGED_FILE, nextDamagedFolder } from '../data-folder/damaged-files.ts';
import { FORMAT_FILE, type FolderOwner, readDataFormat, writeDataFormat } from '../data-folder/data-format.ts';
import { newIdentity } from '../data-folder/data-identity.ts';
import { LogEndMark } from '../wal/log-end-mark.ts';

/** What a member's directory says about damage and its repair, across restarts. */
export class RepairRecords {
  constructor(
    private readonly disk: Disk,
    private readonly owner: FolderOwner,
  ) {}

  /** Did other members have a copy when the log was last written? `undefined`: not known. */
  async hadPeers(logger: Logger): Promise<boolean | undefined> {
    const format = await readDataFormat(this.disk, this.owner);
    if (format.kind !== 'current') return undefined;
    return (await new LogEndMark(this.disk, format.identity).read(logger))?.hasPeers;
  }

  /** Ends the incarnation for good. Opening the directory then moves its files aside. Throws `DiskFullError`. */
  async begin(cause: string, random: Random): Promise<void> {
    const { disk, owner } = this;
    const keptIn = await nextDamagedFolder(disk);
    const format = await readDataFormat(disk, owner);
    // The kept log is unreadable without its identity.
    if (format.kind === 'current') await writeDataFormat(disk, format.identity, format.begun, format.repair);
    await disk.writeFile(`${keptIn}/${FORMAT_FILE}`, (await disk.readFile(FORMAT_FILE)) ?? new Uint8Array(0));
    await writeDataFormat(disk, { ...newIdentity(owner, random), joined: true }, false, {
      cause,
      keptIn,
      isMoving: true,
    });
  }

  async end(): Promise<void> {
    const format = await readDataFormat(this.disk, this.owner);
    if (format.kind === 'current') await writeDataFormat(this.disk, format.identity, format.begun);
  }

  noteDivergence(cause: string): Promise<void> {
    return this.disk.writeFile(DIVERGED_FILE, new TextEncoder().encode(`${cause}\n`));
  }

  async divergence(): Promise<string | undefined> {
    const bytes = await this.disk.readFile(DIVERGED_FILE);
    return bytes && new TextDecoder().decode(bytes).trim();
  }
}
