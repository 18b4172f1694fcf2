#!/usr/bin/env node
/* Starts the command with the Node that the project pins, whatever Node the machine has. */
import module from 'node:module';
import { fileURLToPath } from 'node:url';

// To `import` a module of Node's loads all that it exports lazily. `require` does not.
const require = module.createRequire(import.meta.url);
const { existsSync, statSync } = require('node:fs');
const pathOf = (place) => fileURLToPath(new URL(place, import.meta.url));
const pinned = pathOf(`../../../node_modules/node/bin/node${process.platform === 'win32' ? '.exe' : ''}`);
const main = new URL('../dist/programs/orrery.js', import.meta.url);
// Root's files in a user's checkout would break that user's next build.
const usesCache = process.getuid?.() !== 0 || statSync(pathOf('.')).uid === 0;
// Also for the services that the command starts: Node compiles a program once, not at each start.
if (usesCache) process.env.NODE_COMPILE_CACHE ??= pathOf('../dist/programs/compiled');
if (Number(process.versions.node.split('.')[0]) >= 26 || !existsSync(pinned)) {
  if (usesCache) module.enableCompileCache?.();
  await import(main.href);
} else {
  const { spawnSync } = require('node:child_process');
  // Every user can read a process's arguments. The command hides the credentials in its own.
  if (/--token|--run-env|:\/\//.test(process.argv.join(' ')))
    process.title = `node bin/orrery.js ${process.argv[2].slice(0, 4)}`;
  const { status, signal } = spawnSync(pinned, [fileURLToPath(main), ...process.argv.slice(2)], { stdio: 'inherit' });
  process.exit(signal ? 1 : (status ?? 1));
}
