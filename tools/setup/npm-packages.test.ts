/** @needs tar */
import { execFile, execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it } from '@jest/globals';

const run = promisify(execFile);
const moon = { name: '@sky/moon', version: '1.0.0' };
const usualPath = '/@sky/moon/-/moon-1.0.0.tgz';
/** From npm 12 on there is no shortcut: npm always reads the list of versions first. */
const hasShortcut = Number.parseInt(execFileSync('npm', ['--version'], { encoding: 'utf8', stdio: 'pipe' }), 10) < 12;
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'orrery-setup-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** Installs a project with one dependency from a registry that keeps its archive at `archivePath`. Answers what the registry was asked for. */
async function install(archivePath: string): Promise<string[]> {
  mkdirSync(join(folder, 'package'));
  writeFileSync(join(folder, 'package/package.json'), JSON.stringify(moon));
  await run('tar', ['-czf', 'moon.tgz', 'package'], { cwd: folder });
  const archive = readFileSync(join(folder, 'moon.tgz'));
  const integrity = `sha512-${createHash('sha512').update(archive).digest('base64')}`;
  const project = { name: 'project', dependencies: { [moon.name]: moon.version } };
  const packages = { '': project, [`node_modules/${moon.name}`]: { version: moon.version, integrity } };
  writeFileSync(join(folder, 'package.json'), JSON.stringify(project));
  writeFileSync(join(folder, 'package-lock.json'), JSON.stringify({ name: 'project', lockfileVersion: 3, packages }));

  const asked: string[] = [];
  await using registry = createServer(({ url = '' }, response) => {
    const path = decodeURIComponent(url);
    asked.push(path);
    const versions = { [moon.version]: { ...moon, dist: { integrity, tarball: address + archivePath } } };
    if (path === archivePath) response.end(archive);
    else if (path === `/${moon.name}`) response.end(JSON.stringify({ name: moon.name, versions }));
    else response.writeHead(404).end();
  }).listen(0, '127.0.0.1');
  await once(registry, 'listening');
  const address = `http://127.0.0.1:${(registry.address() as AddressInfo).port}`;

  const module = new URL('./npm-packages.mjs', import.meta.url).href;
  const script = `await (await import(${JSON.stringify(module)})).installNpmPackages(process.cwd())`;
  // Nothing of the machine's own settings for npm: they may name a proxy.
  const env = {
    PATH: process.env.PATH,
    HOME: folder,
    npm_config_registry: address,
    npm_config_update_notifier: 'false',
  };
  await run(process.execPath, ['--input-type=module', '--eval', script], { cwd: folder, env });
  expect(JSON.parse(readFileSync(join(folder, 'node_modules', moon.name, 'package.json'), 'utf8'))).toEqual(moon);
  expect(existsSync(join(folder, 'npm-shrinkwrap.json'))).toBe(false);
  return asked;
}

it('asks a registry for the archives alone', async () => {
  expect(await install(usualPath)).toEqual(hasShortcut ? [usualPath] : [`/${moon.name}`, usualPath]);
});

it('asks where they are when the registry keeps them elsewhere', async () => {
  expect(await install('/files/17')).toEqual([...(hasShortcut ? [usualPath] : []), `/${moon.name}`, '/files/17']);
});
