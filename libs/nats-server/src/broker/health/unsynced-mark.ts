import { type Disk, FileDisk } from '@orrery/runtime';

const file = 'unsynced';

/** A file that exists while NATS servers may have writes that are not on disk. It has the ID of the boot in which they wrote. */
export class UnsyncedMark {
  constructor(private readonly disk: Disk) {}

  /** The host has rebooted since `set`. Without boot IDs, any stop without `clear` counts as that. */
  async hasLostWrites(): Promise<boolean> {
    const mark = await this.disk.readFile(file);
    return mark !== undefined && (mark.length === 0 || Buffer.compare(mark, await bootId()) !== 0);
  }

  async set(): Promise<void> {
    await this.disk.writeFile(file, await bootId());
  }

  clear(): Promise<void> {
    return this.disk.remove(file);
  }
}

async function bootId(): Promise<Uint8Array> {
  return (await new FileDisk('/proc/sys/kernel/random').readFile('boot_id')) ?? new Uint8Array();
}
