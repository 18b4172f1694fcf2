/** @needs slirp4netns, newuidmap, setpriv, pg_ctlcluster, go */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { RootlessMachine } from '../node/rootless/rootless-machine.ts';
import { ShopProject, suiteTimeoutMs } from './shop-project.ts';

jest.setTimeout(suiteTimeoutMs);

const machine = new RootlessMachine();
const shop = new ShopProject(machine);

beforeAll(async () => {
  await machine.start();
  await shop.unpack();
});
afterAll(() => machine.remove());

it('the Go suite seeds the shop, passes with two parallel tests, and leaves nothing', async () => {
  const output = await shop.go(1);
  expect(output.match(/^--- PASS/gm)).toHaveLength(3);
  expect(output).toMatch(/^orrery: .*Secrets/m);
  expect(await shop.leftovers()).toEqual([]);
});
