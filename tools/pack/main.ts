/**
 * Writes the package that people install in their own projects, `orrery-<version>.tgz`, from what `npm run build` has written.
 *
 *   node tools/pack/main.ts [FOLDER]      where to; the current folder unless one is given
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { npmCommand } from '../setup/npm-command.mjs';
import { makePackageFolder } from './package-folder.ts';

const root = join(import.meta.dirname, '../..');
const target = resolve(process.argv[2] ?? '.');
// One for each run, so that two do not get in each other's way.
const folder = join(root, `node_modules/.cache/orrery/package-${process.pid}`);
try {
  mkdirSync(target, { recursive: true });
  await makePackageFolder(folder);
  const packed = execFileSync(...npmCommand(['pack', '--json', '--pack-destination', target, folder]), {
    encoding: 'utf8',
  });
  const [{ filename, size, entryCount }] = JSON.parse(packed);
  process.stdout.write(`${join(target, filename)}: ${(size / 1e6).toFixed(1)} MB, ${entryCount} files\n`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
