import type { Disk, DiskFile } from '@orrery/runtime';

/** Writes a directory's files. Never rejects: after a failure the reader finds what is there. */
export type Fill = () => Promise<void>;

/** A disk on which a directory can get its files when they are read. Paths are normalized. */
export class OnDemandDisk implements Disk {
  private readonly fills = new Map<string, Fill>();

  constructor(private readonly disk: Disk) {}

  /** Each read in `folder` waits for `fill`, until that is unset or a directory above is removed. */
  setFill(folder: string, fill: Fill | undefined): void {
    if (fill) this.fills.set(folder, fill);
    else this.fills.delete(folder);
  }

  async open(path: string): Promise<DiskFile> {
    await this.fill(path);
    return this.disk.open(path);
  }

  async readFile(path: string): Promise<Uint8Array | undefined> {
    await this.fill(path);
    return this.disk.readFile(path);
  }

  async list(path: string): Promise<string[]> {
    await this.fill(path);
    const start = path === '' ? '' : `${path}/`;
    const unwritten = this.foldersBelow(start).map((folder) => folder.slice(start.length).split('/')[0] ?? '');
    return [...new Set([...(await this.disk.list(path)), ...unwritten])].sort();
  }

  writeFile(path: string, data: Uint8Array): Promise<void> {
    return this.disk.writeFile(path, data);
  }

  rename(from: string, to: string): Promise<void> {
    return this.disk.rename(from, to);
  }

  remove(path: string): Promise<void> {
    for (const folder of this.foldersBelow(`${path}/`)) this.fills.delete(folder);
    return this.disk.remove(path);
  }

  private fill(path: string): Promise<void> | undefined {
    for (let end = path.length; end > 0; end = path.lastIndexOf('/', end - 1)) {
      const fill = this.fills.get(path.slice(0, end));
      if (fill) return fill();
    }
    return undefined;
  }

  private foldersBelow(start: string): string[] {
    return [...this.fills.keys()].filter((folder) => folder.startsWith(start));
  }
}
