import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { CommandLineCluster, repository, run, succeeded } from '../support/orrery-command.ts';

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
  const parts = captured(loadedWith('commands.js'), /import\("\.\/(part-\w+\.js)"\)/g);
  const part = parts.find((file) => new RegExp(`^export \\{[^}]*\\b${name}\\b`, 'm').test(read(file)));
  if (!part) throw new Error(`no part of the bundle exports ${name}`);
  return part;
}

it('loads no service before a command needs one', () => {
  expect(packagesLoadedWith('commands.js')).toEqual(['apps/orrery', 'libs/cluster', 'libs/runtime']);
  // Those of status, settle and down.
  for (const name of ['checkServices', 'settle', 'down'])
    expect([name, packagesLoadedWith(partExporting(name))]).toEqual([name, expect.not.arrayContaining(['libs/bus'])]);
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

it("the launcher writes its code cache once, starts from it, and can import a user's module there [long]", async () => {
  // A V8 flag of its own gives this test a cache that no other writes.
  const env = { ...process.env, NODE_OPTIONS: '--stack-trace-limit=11' };
  const folder = join(repository, 'apps/orrery/dist/programs/compiled');
  const cluster = new CommandLineCluster();
  const plugin = `${cluster.data}.mjs`;
  writeFileSync(plugin, 'await 0; export default class { name = "Late"; }');
  const node = async (...args: string[]) => succeeded(await run(process.execPath, args, { env }));
  const tag = (await node('--print', 'String(v8.cachedDataVersionTag())')).trim();
  const caches = () =>
    readdirSync(folder)
      .filter((name) => name.includes(`-${tag}-run-`))
      .map((name) => join(folder, name));
  const upAndDown = async () => {
    const flags = ['--bus', 'memory', '--containers', 'simulated', '--port', '0', '--data', cluster.data];
    await node('apps/orrery/bin/orrery.js', 'up', ...flags, `--scheduler-plugin=Late=${plugin}`);
    await cluster.down();
    return caches().map((file) => statSync(file).mtimeMs);
  };
  try {
    const written = await upAndDown();
    expect(written).toHaveLength(1);
    expect(await upAndDown()).toEqual(written);
  } finally {
    await cluster.remove();
    for (const file of [plugin, ...caches()]) rmSync(file);
  }
});
