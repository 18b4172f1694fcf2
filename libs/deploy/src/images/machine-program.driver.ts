import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { ImageFile } from '@orrery/container-runtime';
import { systemProcesses } from '@orrery/runtime';

const ldd = '/usr/bin/ldd';

/** A program of the machine as files of an image: itself in /bin, and its shared libraries. None where the machine lacks it. */
export async function machineProgramFiles(path: string): Promise<Record<string, ImageFile>> {
  if (!existsSync(path) || !existsSync(ldd)) return {};
  const libraries = libraryPlaces((await systemProcesses.run(ldd, [path])).stdout);
  const file = (source: string) => ({ content: readFileSync(source), mode: 0o755 });
  return {
    ...Object.fromEntries(libraries.map(({ source, target }) => [target, file(source)])),
    [`/bin/${basename(path)}`]: file(path),
  };
}

/**
 * Where the files that `ldd` lists go in an image. That has neither the host's ld.so.conf nor its LD_LIBRARY_PATH, so libraries go beside libc, where the
 * loader always looks. The loader itself, which has no arrow, keeps its path.
 */
export function libraryPlaces(listing: string): { readonly source: string; readonly target: string }[] {
  const libc = /libc\.so\S* => (\/\S+)/.exec(listing)?.[1];
  return [...listing.matchAll(/(?:(\S+) => )?(\/\S+) \(0x/g)].map(([, name, source = '']) => ({
    source,
    target: libc && name && !name.startsWith('/') ? join(dirname(libc), name) : source,
  }));
}
