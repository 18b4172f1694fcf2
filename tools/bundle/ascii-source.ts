import { isAscii } from 'node:buffer';
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Plugin } from 'esbuild';

/**
 * A bundle with escapes for the characters beyond ASCII, which esbuild leaves in comments and regular expressions. One `μ` makes V8 keep the whole
 * source with two bytes a character.
 */
export function asciiSource(source: string): string {
  return source.replace(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Applies `asciiSource` to the scripts that a build with `metafile` has written. */
export const asciiScripts: Plugin = {
  name: 'ASCII scripts',
  setup: ({ onEnd, initialOptions }) =>
    onEnd(({ metafile }) => {
      for (const output of Object.keys(metafile?.outputs ?? {}).filter((name) => name.endsWith('.js'))) {
        const path = resolve(initialOptions.absWorkingDir ?? '.', output);
        const bytes = readFileSync(path);
        if (!isAscii(bytes)) writeFileSync(path, asciiSource(bytes.toString()));
      }
    }),
};
