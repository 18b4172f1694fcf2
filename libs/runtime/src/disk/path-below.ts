import { sep } from 'node:path';

/** Windows takes either. */
const separator = sep === '/' ? '/' : /[\\/]/;

/** Whether a relative path names something below its directory, and not that directory itself. It goes by the text, and rejects every `..`. */
export function staysBelow(path: string): boolean {
  const segments = path.split(separator);
  return !segments.includes('..') && segments.some((segment) => segment !== '' && segment !== '.');
}
