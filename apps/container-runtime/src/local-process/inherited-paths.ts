import { isWithin } from './container-paths.ts';
import { privateDirectories } from './plan-root.ts';

/** An absolute path that is a whole word, a flag's value, an item of a list, or in a `file:` URL. A wildcard ends it, as in a `CLASSPATH`. */
const pathInValue = /(?<=^|[\s=,:"']|file:\/\/)\/(?!\/)[^\s=,:"'*]*/g;

/** What may be absolute paths in the value of a variable. The items of a list may contain spaces. */
export function pathsIn(value: string): string[] {
  const items = value.split(':').filter((item) => /^\/[^/]/.test(item));
  return [...new Set([...items, ...(value.match(pathInValue) ?? [])])];
}

/**
 * Whether a container has to be shown a path that an inherited variable names, because a private directory hides it. Nobody has chosen it for this
 * pod, so it gives way to the pod's `ownPaths`, such as its volumes. A volume that only replaces a private directory, like `/tmp`, is no obstacle.
 */
export function needsShowing(path: string, ownPaths: readonly string[]): boolean {
  const overlaps = (own: string) => isWithin(own, path) || (isWithin(path, own) && !privateDirectories.includes(own));
  return privateDirectories.some((directory) => isWithin(path, directory)) && !ownPaths.some(overlaps);
}
