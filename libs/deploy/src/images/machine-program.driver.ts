import { existsSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { ImageFile } from '@orrery/container-runtime';
import { systemProcesses } from '@orrery/runtime';

const ldd = '/usr/bin/ldd';

/** A program of the machine as files of an image: itself in /bin, its shared libraries where they are. None where the machine lacks it. */
export async function machineProgramFiles(path: string): Promise<Record<string, ImageFile>> {
  if (!existsSync(path) || !existsSync(ldd)) return {};
  const libraries = (await systemProcesses.run(ldd, [path])).stdout.match(/\/\S+(?= \(0x)/g) ?? [];
  const file = (source: string) => ({ content: readFileSync(source), mode: 0o755 });
  return {
    ...Object.fromEntries(libraries.map((library) => [library, file(library)])),
    [`/bin/${basename(path)}`]: file(path),
  };
}
