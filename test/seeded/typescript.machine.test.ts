/**
 * @needs slirp4netns, newuidmap, setpriv, pg_ctlcluster
 * @ordered
 */
import { cpSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { RootlessMachine } from '../node/rootless/rootless-machine.ts';
import { eventually } from '../support/eventually.ts';
import { ShopProject, suiteTimeoutMs } from './shop-project.ts';

jest.setTimeout(suiteTimeoutMs);

const machine = new RootlessMachine();
const shop = new ShopProject(machine);

beforeAll(async () => {
  await machine.start();
  await shop.unpack();
});
afterAll(() => machine.remove());

it('the Jest suite seeds the shop, passes, and leaves only the file', async () => {
  const output = await shop.jest(1);
  expect(output).toMatch(/Tests: +3 passed, 3 total/);
  expect(output).toMatch(/^orrery: .*Secrets/m);
  expect(existsSync(shop.path('shop.snapshot'))).toBe(true);
  expect(await shop.leftovers()).toEqual([]);
});

it('a run that starts from the file has the rows, and leaves nothing if it is killed during a fork [long]', async () => {
  rmSync(shop.path('shop.tar'));
  cpSync(join(import.meta.dirname, 'killed-run.fixture.cjs'), shop.path('killed-run.cjs'));
  const output = await shop.shell('setsid --wait node killed-run.cjs || echo "exit code $?"');
  expect(output).toContain('100 orders, 5050 cents');
  expect(output).toContain('absent: services "default/absent" not found');
  expect(output).toContain('exit code 137');
  await eventually('nothing is left', async () => {
    expect(await shop.leftovers()).toEqual([]);
    return true;
  });
});
