import { type Disk, staysBelow } from '@orrery/runtime';

/** Unlike a disk in memory, the host has empty directories. The methods throw where a link leads out of the volume. */
export interface RealFile {
  kind(): 'missing' | 'folder' | 'file';
  makeDirectory(): void;
}

/** A folder of the pretended machine: paths below `folder` are on `disk`, without that start. */
export interface HostFolder {
  readonly disk: Disk & {
    /** Defined for the volumes of a pod with a local process. */
    realFile?(path: string): RealFile | undefined;
  };
  /** Absolute, without a slash at the end. */
  readonly folder: string;
}

/** Where `path` is on the folder's disk; `undefined` where it is outside, or has a `..` that a disk of files would follow. */
export function pathOnDisk({ folder }: HostFolder, path: string): string | undefined {
  const rest = path.slice(folder.length + 1);
  return path.startsWith(`${folder}/`) && staysBelow(rest) ? rest.replace(/\/+/g, '/') : undefined;
}
