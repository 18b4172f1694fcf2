import { sep } from 'node:path';
import { type Processes, staysBelow } from '@orrery/runtime';
import { HostVolumes } from './host-volumes.driver.ts';
import type { FolderOptions, PathKind, PayloadFile } from './volume-driver.ts';

/**
 * Volumes of simulated pods whose runtime is another process: files below `folder`, which both see. As with `MemoryVolumes`, every other path counts
 * as an empty directory, so no hostPath reads or changes the real host.
 */
export class SimulatedHostVolumes extends HostVolumes {
  override readonly mounter = undefined;
  override readonly links = undefined;

  constructor(
    private readonly folder: string,
    processes?: Processes,
  ) {
    super({ folder, ...(processes && { processes }) });
  }

  /** Nothing is mounted for a directory in memory. */
  override async makeFolder(path: string, { memory: _, ...options }: FolderOptions = {}): Promise<void> {
    if (this.isOurs(path)) await super.makeFolder(path, options);
  }

  /** The runtime creates the directory of a `subPath` with its first file. */
  override async makeFolderInVolume(): Promise<void> {}

  override async copyFolder(from: string, to: string): Promise<void> {
    if (this.isOurs(from) && this.isOurs(to)) await super.copyFolder(from, to);
  }

  override async writePayload(folder: string, files: readonly PayloadFile[], group?: number): Promise<void> {
    if (this.isOurs(folder)) await super.writePayload(folder, files, group);
  }

  override async writeFile(path: string, data: Uint8Array, mode: number): Promise<void> {
    if (this.isOurs(path)) await super.writeFile(path, data, mode);
  }

  override async readFile(path: string, bytesMax: number, side?: 'end'): Promise<Uint8Array | undefined> {
    return this.isOurs(path) ? super.readFile(path, bytesMax, side) : undefined;
  }

  override readInside(folder: string, path: string, bytesMax: number): Promise<Uint8Array | undefined> {
    return this.readFile(`${folder}/${path}`, bytesMax);
  }

  override async locate(hostPath: string): Promise<string> {
    return hostPath;
  }

  override async kindOf(path: string): Promise<PathKind> {
    return this.isOurs(path) ? super.kindOf(path) : 'folder';
  }

  /** Simulated containers create no links, and the target of a payload's link is removed by its next update. */
  override async resolveInside(folder: string, path: string): Promise<string> {
    return `${folder}/${path}`;
  }

  override async list(path: string): Promise<string[]> {
    return this.isOurs(path) ? super.list(path) : [];
  }

  override async remove(path: string): Promise<void> {
    if (this.isOurs(path)) await super.remove(path);
  }

  /** A path may come from a snapshot's object, which the API server has not validated. */
  private isOurs(path: string): boolean {
    const hasPrefix = [`${this.folder}/`, this.folder + sep].some((start) => path.startsWith(start));
    return hasPrefix && staysBelow(path.slice(this.folder.length + 1));
  }
}
