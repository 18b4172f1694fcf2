import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { runWithSetupModule } from './setup.fixture.ts';

describe('a package `node` whose install script has not run', () => {
  const { allowScripts } = JSON.parse(readFileSync(join(import.meta.dirname, '../../package.json'), 'utf8'));
  let folder: string;
  const write = (path: string, value: object) => writeFileSync(join(folder, path), JSON.stringify(value));
  const requirePinned = (version: string, env = {}) => {
    write('package.json', { devDependencies: { node: version }, allowScripts });
    write('package-lock.json', {
      lockfileVersion: 3,
      packages: {
        'node_modules/node': {
          version,
          resolved: `https://registry.example/node/-/node-${version}.tgz`,
          hasInstallScript: true,
        },
      },
    });
    write('node_modules/node/package.json', {
      name: 'node',
      version,
      scripts: { preinstall: 'mkdir bin && : >bin/node' },
    });
    return runWithSetupModule('pinned-node.mjs', "await setup.requirePinnedNode('.')", folder, {
      PATH: process.env.PATH,
      HOME: folder,
      npm_config_offline: 'true',
      npm_config_update_notifier: 'false',
      ...env,
    });
  };

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'orrery-pinned-'));
    mkdirSync(join(folder, 'node_modules/node'), { recursive: true });
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it('is allowed to run it, which npm 12 requires, and set-up does', () => {
    expect(allowScripts.node).toBe(true);
    expect(requirePinned('99.0.0').status).toBe(0);
    expect(existsSync(join(folder, 'node_modules/node/bin/node'))).toBe(true);
  });

  it('stops set-up under ignore-scripts, with the command that helps', () => {
    const { status, stderr } = requirePinned('99.0.0', { npm_config_ignore_scripts: 'true' });
    expect(stderr).toMatch(/Node 99.0.0 was not installed.*npm rebuild node --ignore-scripts=false/);
    expect(status).toBe(1);
  });

  it("is not needed where the machine's Node has the pinned major version", () => {
    expect(requirePinned(process.versions.node, { npm_config_ignore_scripts: 'true' }).status).toBe(0);
  });
});
