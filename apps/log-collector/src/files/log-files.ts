/** An open log file. It stays readable after a rename or removal. */
export interface LogFile {
  /** Up to `length` uncompressed bytes; fewer only at the end. Cheapest where offsets do not decrease. */
  read(offset: number, length: number): Promise<Buffer>;
  /** Its size, if `path` still leads to this file. */
  sizeAt(path: string): number | undefined;
  close(): Promise<void>;
}

/** Notices the first change of a file, or of a directory and the files in it. It then closes itself. */
export interface PathWatch {
  /** Nothing has changed from its start until the last `catchUp`. False once it is closed. */
  isQuiet(): boolean;
  close(): void;
}

/** A directory of logs. Paths are relative to it, and use `/`. */
export interface LogFiles {
  readonly isInMemory: boolean;
  /** Names in a directory; none where it is missing. */
  list(folder: string): Promise<string[]>;
  /** Follows symlinks. `undefined` where the path has to be polled. */
  watch?(path: string): PathWatch | undefined;
  /** Resolves when the watches know of all changes before this call. */
  catchUp?(): Promise<void>;
  /** The files of the log at `path`, oldest first. Equal `version`s mean that no rotation happened between two calls. */
  generations(path: string): Promise<{ readonly paths: string[]; readonly version: string }>;
  /** `undefined` where there is no such file. Also takes the paths that `generations` and `pinned` return. */
  open(path: string): Promise<LogFile | undefined>;
  /** Keeps the content of `path` under a name, so that it survives removal while the collector is down. Best effort. */
  pin(path: string, name: string): Promise<void>;
  /** The path of a pinned file. */
  pinned(name: string): string;
  unpinAllBut(names: ReadonlySet<string>): Promise<void>;
}

/**
 * The rotated files of `name` among `names`, oldest first. The kubelet appends a time, and Docker a number that grows with age. A file that is being
 * compressed exists twice; the plain one is complete.
 */
export function rotatedNames(name: string, names: readonly string[]): string[] {
  const rotated = names.flatMap((other) => {
    const suffix = other.startsWith(name)
      ? /^\.(?:(\d{8})-(\d{6})|(\d+))(\.gz)?$/.exec(other.slice(name.length))
      : null;
    if (!suffix || (suffix[4] && names.includes(other.slice(0, -3)))) return [];
    return [{ other, order: suffix[3] ? -Number(suffix[3]) : Number(`${suffix[1]}${suffix[2]}`) }];
  });
  return rotated.sort((a, b) => a.order - b.order).map(({ other }) => other);
}
