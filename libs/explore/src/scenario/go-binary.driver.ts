import { createReadStream } from 'node:fs';
import { resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { findProgram } from '@orrery/runtime';

/** Go's linker puts a build ID near the start, also of a stripped binary: as an ELF note, or as text in other formats. */
const buildIdMarks = ['\x04\0\0\0Go\0\0', '\xff Go build ID: "'];
const headBytes = 64 * 1024;

/** Whether the first word of a command names a Go binary, as `go` itself is one. False if it cannot be read. */
export async function isGoBinary(name: string): Promise<boolean> {
  const path = findProgram(name, /[/\\]/.test(name) ? [resolve()] : undefined);
  if (path === undefined) return false;
  const head = await buffer(createReadStream(path, { end: headBytes })).catch(() => undefined);
  return buildIdMarks.some((mark) => head?.includes(mark, 0, 'latin1'));
}
