'use strict';
const { randomUUID } = require('node:crypto');
const { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const { dirname, join } = require('node:path');
const { pathToFileURL } = require('node:url');
const { cachedDataVersionTag } = require('node:v8');
const { runInThisContext, Script } = require('node:vm');
const { acceptForeignErrors } = require('./foreign-errors.cjs');
const { problem } = require('./node-version.cjs');

/*
 * Loads what users import. Node itself does it, not a test runner's own module loader: Jest would compile the whole product anew for each test file.
 */
if (problem !== undefined) throw new Error(`orrery cannot be loaded: ${problem}`);

// Jest gives test files a `process`, a `module` and a global object of their own. What this script names are Node's.
const outside = runInThisContext('globalThis');
if (outside !== globalThis) for (const side of [outside, globalThis]) acceptForeignErrors(side);

const bundle = join(__dirname, 'apps/orrery/dist/programs/doors.js');
const cacheFile = join(dirname(bundle), `compiled/doors-${process.arch}-${cachedDataVersionTag()}`);
// What comes from the cache is counted less precisely by V8's coverage.
const mayCache = process.env.NODE_V8_COVERAGE === undefined;

// Jest runs this file anew for each test file.
const loadedKey = Symbol.for(bundle);
outside[loadedKey] ??= load();
const loaded = outside[loadedKey];

exports.door = (name) => {
  const door = loaded.doors[name]();
  if (name !== 'testing' || !loaded.lacksCache) return door;
  const warming =
    (work) =>
    (...args) =>
      work(...args).finally(keepCodeCache);
  return { ...door, startCluster: warming(door.startCluster), testReconciler: warming(door.testReconciler) };
};

function load() {
  const cachedData = mayCache && existsSync(cacheFile) ? readFileSync(cacheFile) : undefined;
  // The bundle is ASCII. Read as Latin-1 it stays outside the heap, where it would bring on a full collection during the first start.
  const script = new Script(readFileSync(bundle, 'latin1'), { filename: bundle, cachedData });
  const nodeRequire = outside.process.getBuiltinModule('node:module').createRequire(bundle);
  const doors = {};
  script.runInThisContext()(doors, nodeRequire, pathToFileURL(bundle).href);
  return { doors, script, lacksCache: mayCache && script.cachedDataRejected !== false };
}

/** V8's code after a cluster has run. Node's own compile cache is made before that, and lacks the functions. */
function keepCodeCache() {
  if (!loaded.lacksCache) return;
  loaded.lacksCache = false;
  const draft = `${cacheFile}.${randomUUID()}`;
  try {
    mkdirSync(dirname(cacheFile), { recursive: true });
    writeFileSync(draft, loaded.script.createCachedData());
    renameSync(draft, cacheFile);
  } catch {
    // A package that cannot be written to only starts more slowly.
  }
}
