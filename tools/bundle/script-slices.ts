/* A process keeps the source of its script in memory, so it reads only the files that it can reach: its slice. `cached-script.cjs` does the reading. */
import { basename } from 'node:path';
import { type Metafile, transform } from 'esbuild';
import { asciiSource } from './ascii-source.ts';
import { minified } from './common-options.ts';

/** The names of the outputs that `entry` may import, also indirectly, except for the dynamic imports of modules whose source matches `omitted`. */
export function filesReachedFrom(outputs: Metafile['outputs'], entry: string, omitted?: RegExp): Set<string> {
  const reached = new Set([entry]);
  for (const file of reached) {
    for (const { path, kind, external } of outputs[file]?.imports ?? []) {
      const isOmitted = kind === 'dynamic-import' && omitted?.test(outputs[path]?.entryPoint ?? '');
      if (!external && !isOmitted) reached.add(path);
    }
  }
  return new Set([...reached].map((file) => basename(file)));
}

/**
 * Minifies a script file by file, and appends a line that lists the byte ranges of each slice, each with the number of lines that are left out before it.
 * All files share one scope, and run only when imported, so what a slice lacks is merely an unused name in it.
 */
export async function sliceableScript(
  script: string,
  slices: ReadonlyMap<string, ReadonlySet<string>>,
): Promise<string> {
  const [head = '', ...rest] = script.split(/^(?=\/\/ (?:\S+\.js|<stdin>)$)/m);
  const fileOf = (piece: string) => /^\/\/ (?:.*\/)?(\S+\.js)\n/.exec(piece)?.[1];
  // The head and the end open and close the function around all files.
  const pieces = [
    { file: undefined, text: asciiSource(head) },
    ...(await Promise.all(
      rest.map(async (piece, index) => ({
        file: fileOf(piece),
        text: asciiSource(index === rest.length - 1 ? piece : (await transform(piece, minified)).code),
      })),
    )),
  ].map((piece) => ({ ...piece, lines: piece.text.split('\n').length - 1 }));
  const rangesOf = (files: ReadonlySet<string>) => {
    const ranges: [start: number, end: number, linesBefore: number][] = [];
    let [start, linesBefore] = [0, 0];
    for (const { file, text, lines } of pieces) {
      const [last, end] = [ranges.at(-1), start + text.length];
      if (file !== undefined && !files.has(file)) linesBefore += lines;
      else if (last?.[1] === start) last[1] = end;
      else {
        ranges.push([start, end, linesBefore]);
        linesBefore = 0;
      }
      start = end;
    }
    return ranges;
  };
  const index = Object.fromEntries([...slices].map(([name, files]) => [name, rangesOf(files)]));
  return `${pieces.map(({ text }) => text).join('')}// ${JSON.stringify(index)}\n`;
}
