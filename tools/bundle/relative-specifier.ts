import { relative, sep } from 'node:path';

/** A relative path as imports, URLs and esbuild's metafile have it: with `/` on Windows too. */
export function relativeSpecifier(from: string, to: string): string {
  return relative(from, to).replaceAll(sep, '/');
}
