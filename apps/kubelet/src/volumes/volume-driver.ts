import type { PluginSockets } from '@orrery/grpc/plugins';
import type { Mounter } from './mounter.ts';
import type { Fill } from './on-demand-disk.ts';

/** One file of a payload. Paths are relative to the volume and may have folders. */
export interface PayloadFile {
  readonly path: string;
  readonly data: Uint8Array;
  readonly mode: number;
  /** Default: root. */
  readonly owner?: number;
}

export interface FolderOptions {
  /** Default 0o755. */
  readonly mode?: number;
  /**
   * In memory (tmpfs) instead of on disk; a size of 0 has no limit. `shared`: only the node writes there, so that one file system may hold many
   * such folders.
   */
  readonly memory?: { readonly sizeBytes: number; readonly shared?: boolean };
  /** Group that owns the folder and what is made in it. */
  readonly group?: number;
}

export type PathKind = 'missing' | 'folder' | 'file' | 'socket' | 'characterDevice' | 'blockDevice';

export interface Links {
  /** Makes a symbolic link and the folders on its way, in place of an earlier link. */
  make(path: string, target: string): Promise<void>;
  /** Nothing happens to what is missing, or is no link. */
  remove(path: string): Promise<void>;
}

/** What pods' volumes need of the machine's file system. Paths are absolute. */
export interface VolumeDriver {
  /** Absent on a node whose pods are simulated: its remote volumes are empty folders. */
  readonly mounter?: Mounter | undefined;
  /** Absent on a node whose pods are simulated: it has no `/var/log`. */
  readonly links?: Links | undefined;
  /** Absent on a node that takes no plugins. */
  readonly sockets?: PluginSockets | undefined;
  /** Makes the folder and those on its way; nothing happens to one that has contents. */
  makeFolder(path: string, options?: FolderOptions): Promise<void>;
  /** Makes the folder and those on its way below a volume; whoever may write to the volume may write to them. Left out: `makeFolder`. */
  makeFolderInVolume?(path: string, volume: string): Promise<void>;
  /** Copies what is in `from`, with owners and modes, over what is in `to`. Left out where volumes cannot be saved. */
  copyFolder?(from: string, to: string): Promise<void>;
  /** Replaces all files of a volume at once: a reader sees the old set or the new one, never a mix. */
  writePayload(folder: string, files: readonly PayloadFile[], group?: number): Promise<void>;
  /** Only where volumes are in memory: each read in `folder` waits for `fill`, until that is unset. */
  setFill?(folder: string, fill: Fill | undefined): void;
  /** Writes one file in place, so that a bind mount of it sees the change. */
  writeFile(path: string, data: Uint8Array, mode: number): Promise<void>;
  /** Up to `bytesMax` bytes from that side, by default the start; undefined where there is no such file. */
  readFile(path: string, bytesMax: number, side?: 'end'): Promise<Uint8Array | undefined>;
  /** The same for a file that a container has written: undefined for all but a plain file within `folder`. Left out: no file is found. */
  readInside?(folder: string, path: string, bytesMax: number): Promise<Uint8Array | undefined>;
  kindOf(path: string): Promise<PathKind>;
  /** Where a hostPath is stored, which differs for a node with a root directory of its own. */
  locate?(hostPath: string): Promise<string>;
  /** In place of `locate`, and for local volumes too, on a node whose paths are apart from the host's. */
  readonly locateOwn?: ((path: string) => Promise<{ path: string; readOnly: boolean }>) | undefined;
  /** The node's own entry in a directory of the host. */
  ownEntryOf?(hostPath: string): Promise<{ name: string; path: string } | undefined>;
  /** Where the owner has mounted a path of the host into the node. */
  mounted?(hostPath: string): { path: string; readOnly: boolean } | undefined;
  /** Where `path` below `folder` really is; undefined where symbolic links lead out of `folder`. */
  resolveInside(folder: string, path: string): Promise<string | undefined>;
  /** Names in a folder, sorted; empty where there is none. */
  list(path: string): Promise<string[]>;
  /** Unmounts and removes the folder or file with all below; nothing happens where there is none. */
  remove(path: string): Promise<void>;
}
