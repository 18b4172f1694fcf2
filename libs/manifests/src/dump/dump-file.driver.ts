import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';

/** A file that is read in pieces, and needs no closing. */
export interface DumpFile {
  readonly name: string;
  readonly size: number;
  /** Fewer bytes only at the end. */
  readonly read: (position: number, length: number) => Buffer;
}

/** `-` is standard input. That and other pipes are read into memory. */
export function dumpFile(path: string): DumpFile {
  const stats = path === '-' ? undefined : statSync(path);
  if (stats?.isFile()) return { name: path, size: stats.size, read: (at, length) => readAt(path, at, length) };
  const bytes = readFileSync(stats ? path : 0);
  return {
    name: stats ? path : 'standard input',
    size: bytes.length,
    read: (at, length) => bytes.subarray(at, at + length),
  };
}

function readAt(path: string, position: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  const descriptor = openSync(path, 'r');
  try {
    let filled = 0;
    for (let count = 1; count > 0 && filled < length; filled += count)
      count = readSync(descriptor, bytes, filled, length - filled, position + filled);
    return bytes.subarray(0, filled);
  } finally {
    closeSync(descriptor);
  }
}
