/** @needs go, git, haproxy, curl, mkfs.ext4, losetup, perl */
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { buildRelease } from '../deploy/upgrade/released-version.ts';
import { lastRelease } from '../releases/releases.ts';
import { repository, succeeded } from '../support/orrery-command.ts';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';
import { Load } from './load/load.ts';

const network = new HostNetwork(4);
const cluster = new HostCluster(network);
const binary = 'apps/orrery/bin/orrery.js';

afterAll(() => cluster.remove());

it('three servers and a worker of the last release upgrade under writes, and then tell a restored copy from their cluster', async () => {
  await network.start(join(await buildRelease(lastRelease, network.client.folder), binary));
  const load = new Load(cluster);
  await cluster.up(load.prepare(), '--without=dashboard,log-collector,metrics-server');
  for (const number of [2, 3]) await cluster.join(network.host(number), 'server');
  await cluster.join(network.host(4), 'worker');
  await load.startWritesAndEvents();

  const current = ['node', join(repository, binary)];
  for (const host of cluster.members) {
    await load.untilSteady();
    succeeded(await host.run([...current, 'upgrade'], '', 400_000));
  }

  await load.untilSteady();
  await load.verify();
  const status = () => network.host(2).run([...current, 'status', '--check']);
  succeeded(await status());

  const copy =
    'set -e; "$@" backup saved; "$@" down; "$@" restore saved --data=again --same-config; "$@" up --data=again';
  await network.host(1).shell(copy, ...current);
  expect(await status()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('it runs another cluster') });
}, 1_800_000);
