import { readdirSync, readFileSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Reads a file by its path on the machine. Throws errors whose texts are Go's. */
export type ReadFile = (path: string) => Promise<Uint8Array>;

const problems: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  EISDIR: 'is a directory',
  ENOTDIR: 'not a directory',
};

export const readMachineFile: ReadFile = async (path) => {
  try {
    return await readFile(path);
  } catch (cause) {
    throw fileError('open', path, cause);
  }
};

/** Files on the machine that a configuration names, read at once: they are small and few. Both throw errors whose texts are Go's. */
export interface NamedFiles {
  read(path: string): Uint8Array;
  /** False for folders, devices and sockets. */
  isRegular(path: string): boolean;
}

export const machineFiles: NamedFiles = {
  read(path) {
    try {
      return readFileSync(path);
    } catch (cause) {
      throw fileError('open', path, cause);
    }
  },
  isRegular(path) {
    try {
      return statSync(path).isFile();
    } catch (cause) {
      throw fileError('stat', path, cause);
    }
  },
};

/** The contents of a directory's YAML and JSON files, by path. Subdirectories are skipped. */
export function readManifestFiles(directory: string): Map<string, Uint8Array> {
  const paths = readdirSync(directory)
    .sort()
    .map((name) => join(directory, name));
  const manifests = paths.filter((path) => /\.(ya?ml|json)$/i.test(path) && machineFiles.isRegular(path));
  return new Map(manifests.map((path) => [path, machineFiles.read(path)]));
}

function fileError(action: 'open' | 'stat', path: string, cause: unknown): Error {
  const { code = '', message } = cause as NodeJS.ErrnoException;
  return new Error(`${action} ${path}: ${problems[code] ?? message}`, { cause });
}
