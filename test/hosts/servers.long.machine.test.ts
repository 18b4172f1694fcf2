/** @needs go, haproxy, curl, mkfs.ext4, losetup, perl */
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { succeeded } from '../support/orrery-command.ts';
import type { Host } from './harness/host.ts';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';
import { Load } from './load/load.ts';

jest.setTimeout(900_000);

describe.each([
  ['one process', [], 5],
  ['separate processes', ['--processes'], 3],
])('servers in %s [ordered]', (_, flags, count) => {
  const network = new HostNetwork(count);
  const [first, second, third] = [network.host(1), network.host(2), network.host(3)];
  const cluster = new HostCluster(network);
  const load = new Load(cluster);

  async function expectNothingLost(): Promise<void> {
    await Promise.all([cluster.untilHealthy(), load.untilSteady()]);
    await load.verify();
    await load.verifyStream();
  }

  async function bootAndStart(host: Host): Promise<void> {
    await host.boot();
    await cluster.restart(host);
  }

  beforeAll(async () => {
    await network.start(await cluster.install());
    await cluster.up(load.prepare(), ...flags);
    await load.startWritesAndEvents();
    await load.untilSteady();
  });
  afterAll(() => cluster.remove());

  it('repeat a join that a power cut has interrupted', async () => {
    const interrupted = second.orrery(...(await cluster.invitation('server')));
    const list = () => first.kubectl('get', 'configmap/orrery-servers', '--namespace=kube-system', '-o=yaml');
    await eventually('the second server is listed', async () => (await list()).includes('joining'));
    await second.cutPower();
    expect((await interrupted).exitCode).not.toBe(0);
    await eventually('the first server takes writes', async () =>
      Boolean(await first.kubectl('create', 'namespace', 'alone')),
    );
    await second.boot();
    await cluster.join(second, 'server');
    await expectNothingLost();
  });

  it(`grow to ${count}, also when they join at once`, async () => {
    await Promise.all(network.hosts.slice(2).map((host) => cluster.join(host, 'server')));
    await expectNothingLost();
  });

  it("take writes and call a service's webhook without a minority", async () => {
    const lost = [first, ...network.hosts.slice(4)];
    await Promise.all(lost.map((host) => host.cutPower()));
    await eventually('a write succeeds', async () => Boolean(await third.kubectl('create', 'namespace', 'majority')));
    expect([await load.webhookHostOf(second), await load.webhookHostOf(third)]).toEqual([second.name, third.name]);
    succeeded(await third.orrery('backup', 'saved'));
    await Promise.all(lost.map(bootAndStart));
    await expectNothingLost();
  });

  it('come back after all have lost power, though one boots long before the others', async () => {
    await Promise.all(network.hosts.map((host) => host.cutPower()));
    await third.boot();
    expect((await third.orrery('up', '--timeout=45s')).stderr).toContain('keep trying');
    await Promise.all(network.hosts.filter((host) => host !== third).map(bootAndStart));
    await expectNothingLost();
  });

  it('stop one that was removed during a partition', async () => {
    await first.partition();
    await cluster.removeHost(first);
    await first.heal();
    await eventually('it refuses to start', async () => (await first.orrery('up')).stderr.includes('was removed'));
    await first.replace();
    await cluster.join(first, 'server');
    await expectNothingLost();
  });

  it('shrink to one, and grow again', async () => {
    for (const host of network.hosts.filter((one) => one !== third)) await cluster.removeHost(host);
    await expectNothingLost();
    for (const host of [first, second]) {
      await host.replace();
      await cluster.join(host, 'server');
    }
    await expectNothingLost();
  });

  it('recover from a lost quorum with the data of one', async () => {
    await third.cutPower();
    // From here on, every write needs the survivor.
    await load.untilSteady(third);
    await first.kubectl('create', 'namespace', 'last-write');
    await first.cutPower();
    expect((await second.orrery('host', 'remove', first.nodeName)).stderr).toContain('reset-quorum');
    await second.shell('orrery down; orrery host reset-quorum; orrery up');
    expect(await second.kubectl('get', 'namespace/last-write', '-o=name')).toBe('namespace/last-write');
    for (const host of [first, third]) await cluster.removeHost(host);
    await third.boot();
    expect((await third.orrery('up')).stderr).toContain('was removed');
    await first.replace();
    await cluster.join(first, 'server');
    await Promise.all([cluster.untilHealthy(), load.untilSteady()]);
  });
});
