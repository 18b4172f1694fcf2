import { ContainerConfigError } from './container-config-error.ts';

/** An empty line, a comment, `NAME= anything` (an empty value, as in a shell), or `NAME='value'`, which may span lines. */
const looseEntry = /[ \t]*(?:#[^\n]*|([^\s=#][^\n=]*)(?<![ \t])=(?:[ \t][^\n]*|'([^']*)'[ \t]*(?:#[^\n]*)?))?(?:\n|$)/y;
/** Only blanks may follow `NAME=` or a value, and after them a comment. */
const strictEntry =
  /[ \t]*(?:#[^\n]*|([^\s=#][^\n=]*)(?<![ \t])=(?:'([^']*)'|(?=[ \t]))(?:[ \t]+(?:#[^\n]*)?)?)?(?:\n|$)/y;

/**
 * The first value of a variable in the file of a `fileKeyRef`. Unless `isStrict`, an empty value counts as none. Throws `ContainerConfigError` at a wrong
 * line before it.
 */
export function envFileValue(file: string, key: string, isStrict: boolean): string | undefined {
  const text = file.replaceAll('\r\n', '\n');
  const entry = isStrict ? strictEntry : looseEntry;
  for (let at = 0; at < text.length; at = entry.lastIndex) {
    entry.lastIndex = at;
    const found = entry.exec(text);
    if (!found)
      throw new ContainerConfigError(
        `couldn't parse env file: line ${text.slice(0, at).split('\n').length} is not NAME='value'`,
      );
    if (found[1] === key) return found[2] || (isStrict ? '' : undefined);
  }
  return undefined;
}
