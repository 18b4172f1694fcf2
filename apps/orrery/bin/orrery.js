#!/usr/bin/env node
/* Starts the command. An older Node must be able to load this file, to say that it is too old. */
import module from 'node:module';
import { fileURLToPath } from 'node:url';

// To `import` a module of Node's loads all that it exports lazily. `require` does not.
const require = module.createRequire(import.meta.url);
require('./node-version.cjs').exitOnOlderNode();

const pathOf = (place) => fileURLToPath(new URL(place, import.meta.url));
// Root's files in a user's checkout would break that user's next build.
if (process.getuid?.() !== 0 || require('node:fs').statSync(pathOf('.')).uid === 0) {
  // Also for the services that the command starts: Node compiles a program once, not at each start.
  process.env.NODE_COMPILE_CACHE ??= pathOf('../dist/programs/compiled');
  module.enableCompileCache();
}
await import(new URL('../dist/programs/orrery.js', import.meta.url).href);
