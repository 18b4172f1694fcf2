'use strict';
const { join } = require('node:path');
const { acceptForeignErrors } = require('./foreign-errors.cjs');
const { problem } = require('./node-version.cjs');

/*
 * Loads what users import. Node itself does it, not a test runner's own module loader: Jest would compile the whole product anew for each test file,
 * and cannot `require` its ES modules.
 */
if (problem !== undefined) throw new Error(`orrery cannot be loaded: ${problem}`);

// Jest gives test files a `process`, a `module` and a global object of their own. What this script names are Node's.
const outside = require('node:vm').runInThisContext('globalThis');
if (outside !== globalThis) for (const side of [outside, globalThis]) acceptForeignErrors(side);

const nodeModule = outside.process.getBuiltinModule('node:module');
// What comes from the cache is counted less precisely by V8's coverage.
if (process.env.NODE_V8_COVERAGE === undefined) {
  nodeModule.enableCompileCache?.(join(__dirname, 'apps/orrery/dist/programs/compiled'));
}
const load = nodeModule.createRequire(__filename);

exports.door = (name) => load(`./apps/orrery/dist/programs/doors/${name}.js`);
