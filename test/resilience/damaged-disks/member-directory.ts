import { readdirSync, readFileSync, truncateSync } from 'node:fs';
import { join, relative } from 'node:path';

const setAside = 'damaged/';
const isSegment = (path: string) => path.endsWith('.wal');
const isSnapshot = (path: string) => path.endsWith('.snapshot');

/** The files of a member, found without its code. */
export class MemberDirectory {
  constructor(readonly root: string) {}

  get segments(): string[] {
    return this.live.filter(isSegment);
  }

  get snapshots(): string[] {
    return this.live.filter(isSnapshot);
  }

  /** Whatever else it has, but for what it is still writing. */
  get smallFiles(): string[] {
    return this.live.filter((path) => !isSegment(path) && !isSnapshot(path) && !/(\.part|~)$/.test(path));
  }

  /** What repairs have kept. */
  get kept(): string[] {
    return this.files().filter((path) => path.startsWith(setAside));
  }

  read(path: string): Buffer | undefined {
    return this.files().includes(path) ? readFileSync(join(this.root, path)) : undefined;
  }

  /** Takes so many bytes off the end of a file's data, and says so. */
  cutOff(path: string, bytes: number): string {
    const file = join(this.root, path);
    const length = dataBytes(readFileSync(file)) - bytes;
    if (length <= 0) throw new Error(`${file} has fewer than ${bytes} bytes of data`);
    truncateSync(file, length);
    return `cut ${bytes} bytes off ${path}`;
  }

  private get live(): string[] {
    return this.files().filter((path) => !path.startsWith(setAside));
  }

  private files(): string[] {
    return readdirSync(this.root, { recursive: true, withFileTypes: true })
      .flatMap((entry) => (entry.isFile() ? relative(this.root, join(entry.parentPath, entry.name)) : []))
      .sort();
  }
}

/** Without the preallocated space. */
export function dataBytes(content: Buffer): number {
  return content.findLastIndex((byte) => byte !== 0) + 1;
}
