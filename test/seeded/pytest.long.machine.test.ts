/** @needs slirp4netns, newuidmap, setpriv, pg_ctlcluster, python3.15 */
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

it('the pytest suite seeds the shop, passes with two workers, and leaves nothing', async () => {
  const output = await shop.pytest(1);
  expect(output).toMatch(/= 3 passed/);
  expect(output).toMatch(/\[gw1\].* PASSED/);
  expect(output).toMatch(/ClusterWarning: .*Secrets/);
  expect(await shop.leftovers()).toEqual([]);
});
