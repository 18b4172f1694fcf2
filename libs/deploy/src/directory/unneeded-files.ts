import { posix } from 'node:path';

/** Each text in quotes, up to its first substitution. */
const quotedText = /(?<=['"`])[^'"`$\n]{1,300}(?=['"`$])/g;

/**
 * Of a project's files, those that only other services' entry points lead to. A file leads to whatever a text in it may name: a module, a directory,
 * or the beginning of a computed path. A module's source map and types go with it.
 */
export function unneededFiles(files: ReadonlyMap<string, string>, entry: string, others: readonly string[]): string[] {
  const modules = Map.groupBy(files.keys(), moduleOf);
  const names = [...modules.keys()];
  const namedBy = (path: string): string[] =>
    [...((/\.[cm]?[jt]s$/.test(path) && files.get(path)?.match(quotedText)) || [])].flatMap((text) => {
      if (!/^\.\.?(\/|$)/.test(text))
        return names.filter((name) => /\.[cm]?js$/.test(text) && `/${name}`.endsWith(`/${moduleOf(text)}`));
      const target = posix.join(posix.dirname(path), text).replace(/^\.\/?$/, '');
      const isComplete = /\.\w+$/.test(text);
      return names.filter((name) => (isComplete ? name === moduleOf(target) : name.startsWith(target)));
    });
  const reachedFrom = (roots: readonly string[]): Set<string> => {
    const reached = new Set(roots);
    for (const name of reached) for (const next of modules.get(name)?.flatMap(namedBy) ?? []) reached.add(next);
    return reached;
  };
  const ofOthers = reachedFrom(others.map(moduleOf));
  const needed = reachedFrom([moduleOf(entry), ...names.filter((name) => !ofOthers.has(name))]);
  return [...ofOthers.difference(needed)].flatMap((name) => modules.get(name) ?? []);
}

function moduleOf(path: string): string {
  return path.replace(/(\.d)?\.[cm]?[jt]s(\.map)?$/, '');
}
