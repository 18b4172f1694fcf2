import { invariant } from '@orrery/runtime';

/** The package clause, and the one declaration of imports as gofmt prints it. */
const header = /^package \w+\r?\n\s*import (\([^)]*\)|.*)/m;

/** One Go file with the declarations of others of its package, given by name. Each line keeps its file name and number in stack traces. */
export function appendGoFiles(source: string, added: Readonly<Record<string, string>>): string {
  const files = Object.entries(added).map(([name, text]) => ({ name, ...parse(text) }));
  const missing = new Set(files.flatMap(({ imports }) => imports));
  for (const path of parse(source).imports) missing.delete(path);
  return [
    source.replace(/^package \w+/m, `$&; import (${[...missing].join('; ')})`),
    ...files.map(({ name, body, bodyLine }) => `//line ${name}:${bodyLine}\n${body}`),
  ].join('\n');
}

/** `imports` are quoted, and without those that get another name, such as `_`. */
function parse(source: string): { imports: string[]; body: string; bodyLine: number } {
  const match = header.exec(source);
  invariant(match !== null, 'a Go file of the overlay has imports after its package clause');
  const end = match.index + match[0].length;
  return {
    imports: match[1]?.match(/(?<=^\t?)"[^"]+"/gm) ?? [],
    body: source.slice(end),
    bodyLine: source.slice(0, end).split('\n').length,
  };
}
