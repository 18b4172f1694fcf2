/**
 * @needs dockerd, docker, setpriv, socat, tini, pg_ctlcluster
 * @ordered
 */
import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { ShopProject, suiteTimeoutMs } from '../seeded/shop-project.ts';
import { DockerEngine, driverImage } from './docker-engine.ts';

jest.setTimeout(suiteTimeoutMs);

const engine = new DockerEngine();
const shop = new ShopProject(engine.user, ['ORRERY_DRIVER=docker', `ORRERY_DRIVER_IMAGE=${driverImage}`]);

beforeAll(async () => {
  await engine.start('env');
  await Promise.all([engine.loadDriverImage(), shop.unpack()]);
});
afterEach(async () => {
  const onEngine = await engine.user.shell('docker ps --all --quiet; docker volume ls --quiet');
  expect([onEngine, await shop.leftovers()]).toEqual(['', []]);
});
afterAll(() => engine.remove());

// The first suite seeds, and the others start from its file.
it('the seeded example passes in Jest, for a user who has only Docker', async () => {
  expect(await shop.jest(2)).toMatch(/Tests: +3 passed, 3 total/);
});

it('it passes in Go [needs go]', async () => {
  expect((await shop.go(2)).match(/^--- PASS/gm)).toHaveLength(3);
});

it('it passes in pytest [needs python3.15]', async () => {
  expect(await shop.pytest(2)).toMatch(/= 3 passed/);
});
