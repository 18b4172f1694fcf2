import { appendFileSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';

/** A container's log of numbered lines, written and rotated as a runtime and the kubelet do it. */
export class RotatedLog {
  written = 0;
  private rotations = 0;
  /** Where the runtime's descriptor points. */
  private target: string;

  constructor(readonly path: string) {
    this.target = path;
    mkdirSync(dirname(path), { recursive: true });
    this.reopen();
  }

  write(count: number): void {
    const line = () => `2026-01-02T03:04:05.${String(++this.written).padStart(9, '0')}Z stdout F ${this.written}\n`;
    appendFileSync(this.target, Array.from({ length: count }, line).join(''));
  }

  /** Keeps `kept` older files, compressed. */
  rotate(kept = 3): void {
    this.rename(kept);
    this.reopen();
  }

  rename(kept = 3): void {
    const folder = dirname(this.path);
    const rotated = readdirSync(folder)
      .map((name) => join(folder, name))
      .filter((file) => file !== this.path);
    for (const [at, file] of rotated.sort().reverse().entries()) {
      if (at < kept && file.endsWith('.gz')) continue;
      if (at < kept) writeFileSync(`${file}.gz`, gzipSync(readFileSync(file)));
      rmSync(file);
    }
    this.target = `${this.path}.20260102-${100_000 + this.rotations++}`;
    renameSync(this.path, this.target);
  }

  reopen(): void {
    this.target = this.path;
    appendFileSync(this.path, '');
  }
}

/** The messages of the first `count` lines. */
export function numbers(count: number): string[] {
  return Array.from({ length: count }, (_, at) => String(at + 1));
}
