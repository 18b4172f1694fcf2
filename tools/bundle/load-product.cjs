'use strict';
/*
 * Loads a script that `bundleScript` has written, in a checkout and in the installed package. Node itself runs it, not a test runner's module
 * loader: Jest would compile the whole product anew for each test file. Plain CommonJS, which every runner can load.
 */
const { randomUUID } = require('node:crypto');
const { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const { dirname, join } = require('node:path');
const { pathToFileURL } = require('node:url');
const { cachedDataVersionTag } = require('node:v8');
const { runInThisContext, Script } = require('node:vm');
const { acceptForeignErrors } = require('./foreign-errors.cjs');

// Jest gives test files a `process`, a `module` and a global object of their own. What the script names are Node's.
const outside = runInThisContext('globalThis');
if (outside !== globalThis) for (const side of [outside, globalThis]) acceptForeignErrors(side);

// V8 takes a cache only under the version and flags that it was made with.
const engine = `${process.arch}-${cachedDataVersionTag()}`;
// What comes from the cache is counted less precisely by V8's coverage.
const mayCache = process.env.NODE_V8_COVERAGE === undefined;

exports.loadEntry = (bundle, name) => {
  const product = loaded(bundle);
  const entry = product.entries[name]?.();
  if (entry === undefined) throw new Error(`${name} is not in ${bundle}: npm run build`);
  if (!product.lacksCache || !('startCluster' in entry)) return entry;
  const warming =
    (work) =>
    (...args) =>
      work(...args).finally(() => product.lacksCache && keepCodeCache(bundle));
  return { ...entry, startCluster: warming(entry.startCluster), testReconciler: warming(entry.testReconciler) };
};

exports.hasCodeCache = (bundle) => existsSync(read(bundle).cacheFile);

exports.keepCodeCache = keepCodeCache;

function loaded(bundle) {
  // Jest runs this file anew for each test file.
  const key = Symbol.for(bundle);
  outside[key] ??= load(bundle);
  return outside[key];
}

function load(bundle) {
  const { source, cacheFile } = read(bundle);
  const cachedData = mayCache && existsSync(cacheFile) ? readFileSync(cacheFile) : undefined;
  const script = new Script(source, { filename: bundle, cachedData });
  const nodeRequire = outside.process.getBuiltinModule('node:module').createRequire(bundle);
  const entries = {};
  script.runInThisContext()(entries, nodeRequire, pathToFileURL(bundle).href);
  return { entries, script, cacheFile, lacksCache: mayCache && script.cachedDataRejected !== false };
}

function read(bundle) {
  // The bundle is ASCII. Read as Latin-1 it stays outside the heap, where it would bring on a full collection during the first start.
  const source = readFileSync(bundle, 'latin1');
  // V8 takes a cache for any source of the same length, so the file is named after the digest that ends the script.
  const digest = source.slice(source.lastIndexOf(' ') + 1).trim();
  return { source, cacheFile: join(dirname(bundle), `compiled/${digest}-${engine}`) };
}

function keepCodeCache(bundle) {
  if (!mayCache) return;
  const product = loaded(bundle);
  product.lacksCache = false;
  const draft = `${product.cacheFile}.${randomUUID()}`;
  try {
    mkdirSync(dirname(draft), { recursive: true });
    writeFileSync(draft, product.script.createCachedData());
    renameSync(draft, product.cacheFile);
  } catch {
    // A package that cannot be written to only starts more slowly.
  }
}
