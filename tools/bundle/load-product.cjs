'use strict';
/*
 * Loads a script that `bundleScript` has written, in a checkout and in the installed package. Node itself runs it, not a test runner's module
 * loader: Jest would compile the whole product anew for each test file. Plain CommonJS, which every runner can load.
 */
const { runInThisContext } = require('node:vm');
const { CachedScript } = require('./cached-script.cjs');
const { acceptForeignErrors } = require('./foreign-errors.cjs');

// Jest gives test files a global object of their own. What the script names is Node's.
const outside = runInThisContext('globalThis');
if (outside !== globalThis) for (const side of [outside, globalThis]) acceptForeignErrors(side);

exports.loadEntry = (bundle, name) => {
  const { script, entries } = loaded(bundle);
  const entry = entries[name]?.();
  if (entry === undefined) throw new Error(`${name} is not in ${bundle}: npm run build`);
  if (!script.lacksCache || !('startCluster' in entry)) return entry;
  const warming =
    (work) =>
    (...args) =>
      work(...args).finally(() => script.lacksCache && script.keepCache());
  return { ...entry, startCluster: warming(entry.startCluster), testReconciler: warming(entry.testReconciler) };
};

exports.loadWithOwnNest = (bundle) => void loaded(bundle, { hasOwnNest: true });

exports.hasCodeCache = (bundle) => new CachedScript(bundle).cacheFile !== undefined;

exports.keepCodeCache = (bundle) => loaded(bundle).script.keepCache();

function loaded(bundle, loader = {}) {
  // Jest runs this file anew for each test file.
  const key = Symbol.for(bundle);
  outside[key] ??= load(bundle, loader);
  return outside[key];
}

function load(bundle, loader) {
  const script = new CachedScript(bundle);
  return { script, entries: script.run(loader) };
}
