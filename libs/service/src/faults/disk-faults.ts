import { type DiskFile, DiskFullError } from '@orrery/runtime';
import { type ActiveFaults, delayOf } from './active-faults.ts';

/** What faults do to the writes of one instance, within the contract of `Disk`. */
export class DiskFaults {
  constructor(private readonly faults: ActiveFaults) {}

  /** An `append` needs space, a `sync` reaches the device, a `durable` write does both. */
  async write(kind: 'append' | 'sync' | 'durable', path: string, work: () => Promise<void>): Promise<void> {
    const { faults } = this;
    await faults.wait(delayOf(faults.striking('disk-slow')));
    if (kind !== 'sync' && faults.striking('disk-full').length > 0) throw new DiskFullError(path);
    if (kind !== 'append' && faults.striking('disk-no-sync').length > 0) {
      throw Object.assign(new Error(`EIO: i/o error, fdatasync '${path}'`), { code: 'EIO', syscall: 'fdatasync' });
    }
    await work();
  }

  /** On a full disk the file ends at `offset` afterwards. */
  async writeDurably(file: DiskFile, path: string, offset: number, data: Uint8Array): Promise<void> {
    try {
      await this.write('durable', path, () => file.writeDurably(offset, data));
    } catch (error) {
      if (error instanceof DiskFullError && file.size > offset) await file.truncate(offset);
      throw error;
    }
  }
}
