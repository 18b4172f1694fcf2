import { hash } from 'node:crypto';
import { dirname } from 'node:path';
import type { CsiVolumeId } from '@orrery/api/objects';
import type { VolumeTools } from '../volume-plugin.ts';

/** What the node may have asked of a driver for one volume, and so has to undo. */
export type Debt =
  | { readonly kind: 'attached' }
  | { readonly kind: 'staged'; readonly path: string }
  | { readonly kind: 'published'; readonly path: string; readonly podUid: string };

const debtBytesMax = 64 * 1024;

/**
 * The debts of a node, a file each, which outlive the kubelet. One is written before its call and never changed, so a file that is cut short stands for
 * a call that was not made.
 */
export class VolumeLedger {
  /** By the path of the file. */
  private readonly entries = new Map<string, CsiVolumeId & Debt>();

  constructor(private readonly tools: Pick<VolumeTools, 'driver' | 'folders' | 'host'>) {}

  async load(): Promise<void> {
    const { driver, folders, host } = this.tools;
    for (const name of await driver.list(this.folder)) {
      const file = `${this.folder}/${name}`;
      const text = new TextDecoder().decode(await driver.readFile(file, debtBytesMax));
      try {
        this.entries.set(
          file,
          JSON.parse(text, (key, value) => (key === 'path' ? folders.root + value : value)),
        );
      } catch (error) {
        host.logger.info('unfinished record of a volume dropped', { file, error });
        await driver.remove(file);
      }
    }
  }

  all(): (CsiVolumeId & Debt)[] {
    return [...this.entries.values()];
  }

  of({ driver, volumeHandle }: CsiVolumeId): Debt[] {
    return this.all().filter((entry) => entry.driver === driver && entry.volumeHandle === volumeHandle);
  }

  /** False where it was there already. */
  async add({ driver, volumeHandle }: CsiVolumeId, debt: Debt): Promise<boolean> {
    const entry = { driver, volumeHandle, ...debt };
    const file = this.fileOf(entry, debt);
    if (this.entries.has(file)) return false;
    await this.tools.driver.writeFile(
      file,
      Buffer.from(JSON.stringify({ ...entry, path: this.storedPath(debt) })),
      0o600,
    );
    this.entries.set(file, entry);
    return true;
  }

  /** Also removes the folder that the node has made around the debt's path. */
  async settle(id: CsiVolumeId, debt: Debt): Promise<void> {
    if (debt.kind !== 'attached') await this.tools.driver.remove(dirname(debt.path));
    await this.tools.driver.remove(this.fileOf(id, debt));
    this.entries.delete(this.fileOf(id, debt));
  }

  /** No driver has a name with an underscore at its start. */
  private get folder(): string {
    return `${this.tools.folders.csi()}/_ledger`;
  }

  /** Without the kubelet's folder, which may be moved or copied. */
  private storedPath(debt: Debt): string | undefined {
    return debt.kind === 'attached' ? undefined : debt.path.slice(this.tools.folders.root.length);
  }

  private fileOf({ driver, volumeHandle }: CsiVolumeId, debt: Debt): string {
    const path = this.storedPath(debt);
    return `${this.folder}/${debt.kind}-${hash('sha256', JSON.stringify([driver, volumeHandle, path]))}.json`;
  }
}
