import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { runInThisContext, Script } from 'node:vm';
import { productBundle, productCodeCache } from './product-folder.ts';

/** By the name under which a package is imported; each runs its modules when it is first asked. */
type Doors = Record<string, () => object>;

let doors: Doors | undefined;
let script: Script | undefined;

/** What a package exports, from the bundle of all. */
export function productPackage(specifier: string): object {
  if (doors === undefined) {
    doors = {};
    compiled()(doors, createRequire(productBundle), pathToFileURL(productBundle).href);
  }
  const door = doors[specifier];
  if (door === undefined) throw new Error(`${specifier} is not in the bundle: npm run build`);
  return door();
}

/** V8's code of all that has run so far. */
export function productCode(): Buffer | undefined {
  return script?.createCachedData();
}

/** Node's own compile cache would not do: it is made before a module runs, and so lacks the functions, whose compiling is a good part of a first cluster's start. */
function compiled(): (doors: Doors, require: NodeJS.Require, bundleUrl: string) => void {
  // The bundle is ASCII. Read as Latin-1 it stays outside the heap, where it would bring on a full collection during the first start.
  const source = readFileSync(productBundle, 'latin1');
  // biome-ignore lint/security/noGlobalEval: in a test runner's sandbox a script would run outside, and its errors would be no `Error` to the test
  if (runInThisContext('globalThis') !== globalThis) return globalThis.eval(source);
  const cachedData = existsSync(productCodeCache) ? readFileSync(productCodeCache) : undefined;
  script = new Script(source, { filename: productBundle, cachedData });
  return script.runInThisContext();
}
