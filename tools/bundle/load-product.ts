import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Script } from 'node:vm';
import { productBundle, productCodeCache } from './product-folder.ts';

export interface Product {
  /** By the name under which each is imported. */
  readonly packages: Readonly<Record<string, unknown>>;
  readonly script: Script;
}

/**
 * Runs the bundle of all packages, with V8's code cache where there is one. Node's own compile cache would not do: it is made before a module
 * runs, and so lacks the functions, whose compiling is a good part of a first cluster's start.
 */
export function loadProduct(): Product {
  const cachedData = existsSync(productCodeCache) ? readFileSync(productCodeCache) : undefined;
  // The bundle is ASCII. Read as Latin-1 it stays outside the heap, where it would bring on a full collection during the first start.
  const script = new Script(readFileSync(productBundle, 'latin1'), { filename: productBundle, cachedData });
  const module = { exports: {} };
  script.runInThisContext()(module, createRequire(productBundle));
  return { packages: module.exports, script };
}
