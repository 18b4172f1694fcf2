import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { repository } from '../support/orrery-command.ts';

const read = (file: string) => readFileSync(join(repository, 'apps/orrery/dist/programs', file), 'utf8');
const captured = (source: string, pattern: RegExp) => [...source.matchAll(pattern)].map(([, text = '']) => text);

/** The source of a file of the bundle and of all that it imports statically. */
function loadedWith(entry: string): string {
  const files = new Set([entry]);
  for (const file of files)
    for (const part of captured(read(file), /(?:from|^import) "\.\/(part-\w+\.js)"/gm)) files.add(part);
  return [...files].map(read).join('\n');
}

function packagesLoadedWith(entry: string): string[] {
  return [...new Set(captured(loadedWith(entry), /^\/\/ ((?:apps|libs)\/[^/]+)\//gm))].sort();
}

/** The file that the command table imports on demand for the function `name`. */
function partExporting(name: string): string {
  const parts = captured(loadedWith('orrery.js'), /import\("\.\/(part-\w+\.js)"\)/g);
  const part = parts.find((file) => new RegExp(`^export \\{[^}]*\\b${name}\\b`, 'm').test(read(file)));
  if (!part) throw new Error(`no part of the bundle exports ${name}`);
  return part;
}

it('loads no service before a command needs one', () => {
  expect(packagesLoadedWith('orrery.js')).toEqual(['apps/orrery', 'libs/cluster', 'libs/runtime']);
});

it.each([
  ['events', 'events', []],
  ['types', 'writeTypes', []],
  ['why', 'printWhy', []],
  ['storage', 'storageBackup', ['apps/storage']],
])('orrery %s loads only the services that it needs', (_, name, services) => {
  const apps = packagesLoadedWith(partExporting(name)).filter((path) => path.startsWith('apps/'));
  expect(apps).toEqual(['apps/orrery', ...services]);
});
