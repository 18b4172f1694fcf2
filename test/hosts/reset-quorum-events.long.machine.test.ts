/** @needs go, haproxy, curl, mkfs.ext4, losetup, perl */
import { afterAll, expect, it } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';
import { Load } from './load/load.ts';

const network = new HostNetwork(3);
const [first, survivor, third] = [network.host(1), network.host(2), network.host(3)];
const cluster = new HostCluster(network);
const load = new Load(cluster);

afterAll(() => cluster.remove());

it('a reset of the quorum keeps the acknowledged events of a server that has lost power', async () => {
  await network.start();
  await cluster.up('--without=dashboard,recorder,log-collector,metrics-server,ingress-controller', load.prepare());
  for (const host of [survivor, third]) await cluster.join(host, 'server');
  load.startEvents();
  await load.untilSteady();
  await third.cutPower();
  // From here on, every event needs the survivor.
  const before = load.storedEvents().length;
  await eventually('two servers take events', async () => load.storedEvents().length >= before + 40);
  await Promise.all([first.cutPower(), survivor.cutPower()]);
  const events = load.storedEvents();

  await survivor.boot();
  await survivor.shell('orrery host reset-quorum; orrery up');
  await load.verifyFiles(survivor, events);
  await load.verifyHandled(events);
  expect((await survivor.orrery('status')).stdout).not.toContain('has lost events');
}, 900_000);
