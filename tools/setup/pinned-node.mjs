import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { npmCommand } from './npm-command.mjs';
import { run } from './run.mjs';

/**
 * The package `node` fetches its binary in an install script, which npm skips silently under `ignore-scripts`. Every script would then run on the machine's
 * Node, which may be too old to run TypeScript.
 */
export async function requirePinnedNode(root) {
  const binary = join(root, 'node_modules/node/bin', process.platform === 'win32' ? 'node.exe' : 'node');
  if (existsSync(binary)) return;
  await run(...npmCommand(['rebuild', 'node', '--loglevel=error']), { cwd: root });
  if (existsSync(binary)) return;
  const pinned = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).devDependencies.node;
  if (process.versions.node.split('.')[0] === pinned.split('.')[0]) return;
  throw new Error(
    `Node ${pinned} was not installed: npm did not run the install script of the package "node". ` +
      'To allow that one script: npm rebuild node --ignore-scripts=false',
  );
}
