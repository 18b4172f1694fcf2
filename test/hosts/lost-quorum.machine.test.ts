/**
 * @needs go, haproxy, curl, mkfs.ext4, losetup, perl
 * @rotates cluster campaigns, 60 CPU-seconds
 * @ordered
 */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';

jest.setTimeout(400_000);
/** With empty caches, Go first compiles nats-server. */
const startTimeoutMs = 900_000;

const network = new HostNetwork(3);
const [first, survivor, third] = [network.host(1), network.host(2), network.host(3)];
const cluster = new HostCluster(network);

const write = (name: string) => ['create', 'configmap', name, '--request-timeout=5s'];

beforeAll(async () => {
  await network.start();
  await cluster.up('--without=dashboard,recorder,log-collector,metrics-server');
  for (const host of [survivor, third]) await cluster.join(host, 'server');
}, startTimeoutMs);
afterAll(() => cluster.remove());

it('acknowledges no write after two of three servers have lost power, and names the cure', async () => {
  await first.kubectl(...write('with-three'));
  await third.cutPower();
  // From here on, every write needs the survivor.
  let attempt = 0;
  await eventually('two servers take a write', async () => Boolean(await first.kubectl(...write(`try-${attempt++}`))));
  await first.kubectl('create', 'configmap', 'with-two');
  await first.cutPower();

  expect((await survivor.run(['kubectl', ...write('with-one')])).exitCode).toBe(1);
  expect((await survivor.orrery('host', 'remove', first.nodeName)).stderr).toContain('reset-quorum');
});

it('has every acknowledged write after a reset of the quorum, and takes new ones', async () => {
  await survivor.shell('orrery down --timeout=5s; orrery host reset-quorum; orrery up');
  await survivor.kubectl('create', 'configmap', 'after-reset');
  await survivor.kubectl('get', 'configmaps', 'with-three', 'with-two', 'after-reset');
  for (const host of [first, third]) await cluster.removeHost(host);
  await cluster.untilHealthy();
});

it('keeps a lost server from returning with its old data, and advises keeping that', async () => {
  await third.boot();
  expect((await third.orrery('up')).stderr).toMatch(/was removed by orrery host reset-quorum.* keep it/);
});
