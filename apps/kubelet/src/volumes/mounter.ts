export interface MountOrder {
  readonly source: string;
  readonly target: string;
  readonly type: string;
  readonly options: readonly string[];
}

/** How full a volume is, in the words of `/stats/summary`. */
export interface VolumeUsage {
  readonly availableBytes?: number;
  readonly capacityBytes?: number;
  readonly usedBytes?: number;
  readonly inodesFree?: number;
  readonly inodes?: number;
  readonly inodesUsed?: number;
  readonly volumeHealthStats?: { readonly abnormal: boolean };
}

/** What only root can do for volumes, on a real machine. A file system that hangs holds up its caller alone. Failures are `VolumeError`. */
export interface Mounter {
  /** Makes the target; nothing happens where something is mounted there. */
  mount(order: MountOrder, signal?: AbortSignal): Promise<void>;
  /** Makes a file system on a device that has nothing on it. */
  formatIfBlank(device: string, type: string): Promise<void>;
  /** Resolves when the file system of the path has answered: for callers that are about to read it themselves. */
  awaitAnswer(path: string): Promise<void>;
  /**
   * Mounts `path`, which is below `volume` and has no symbolic links, at `target`, and makes missing folders with the volume's mode. Fails if a link
   * has been put on the way meanwhile; later ones have no effect.
   */
  pin(volume: string, path: string, target: string): Promise<void>;
  /** Lets the group read and write all in the folder. With `OnRootMismatch` nothing happens where the folder itself is right. */
  giveToGroup(folder: string, group: number, policy: string | undefined, signal: AbortSignal): Promise<void>;
  groupOf(folder: string): Promise<number>;
  /** `folder` counts only the files below the path as used. */
  usage(path: string, of: 'folder' | 'fileSystem'): Promise<VolumeUsage>;
}
