/** @needs slirp4netns, newuidmap, setpriv, pg_ctlcluster */
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { RootlessMachine } from '../../test/node/rootless/rootless-machine.ts';
import { shopImage } from '../../test/seeded/shop-image.ts';
import { repository } from './markdown-page.ts';
import { pageTimeoutMs, Reader } from './reader.ts';

jest.setTimeout(2 * pageTimeoutMs);

const machine = new RootlessMachine();
const reader = new Reader((command, timeoutMs) => machine.run(command, '', timeoutMs));

beforeAll(() => machine.start());
afterAll(() => reader.leave().finally(() => machine.remove()));

it('the path with a seeded database prints what it shows', async () => {
  // In place of the page's commands that need a registry.
  const bin = join(reader.home, 'bin');
  mkdirSync(bin);
  symlinkSync(process.execPath, join(bin, 'node'));
  symlinkSync(join(repository, 'node_modules/.bin/jest'), join(bin, 'jest'));
  cpSync(await shopImage(), join(reader.directory, 'shop.tar'));
  await machine.asRoot(`chown -R nobody '${reader.home}'`);
  const env = {
    PATH: [bin, '/usr/sbin', '/usr/bin', '/bin'].join(delimiter),
    npm_config_userconfig: join(reader.home, '.npmrc'),
    npm_config_cache: join(reader.home, '.npm'),
  };
  expect(await reader.follow('docs/paths/seeded-database.md', env)).toEqual([]);
});
