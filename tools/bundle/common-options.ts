import type { BuildOptions } from 'esbuild';
import { checkout, type Destination } from './destination.ts';

export const minified = {
  // Names stay, so that stack traces can be read.
  minifyWhitespace: true,
  minifySyntax: true,
  // Node prints the whole line of an uncaught error.
  lineLimit: 200,
  sourcemap: false,
} satisfies BuildOptions;

/** For a bundle that is an ES module: CommonJS packages load Node's own modules with `require`. */
export const requirePreamble =
  "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);";

/** What the programs and the importable script have in common. */
export function commonOptions({ isRelease }: Destination, sourcemap: 'linked' | 'external') {
  return {
    absWorkingDir: checkout.folder,
    bundle: true,
    platform: 'node',
    target: 'node26',
    metafile: true,
    logLevel: 'error',
    ...(isRelease ? minified : { sourcemap }),
  } satisfies BuildOptions & { metafile: true };
}
