/**
 * @needs go, haproxy, curl, mkfs.ext4, losetup, perl
 * @ordered
 */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { succeeded } from '../support/orrery-command.ts';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';
import { Load } from './load/load.ts';

jest.setTimeout(900_000);

const network = new HostNetwork(3);
const [first, second, third] = [network.host(1), network.host(2), network.host(3)];
const cluster = new HostCluster(network);
const load = new Load(cluster);
const corrupt = (...words: string[]) => first.orrery('chaos', 'inject', 'disk-corrupt', ...words);

/** Resolves with the path of the damaged file. */
async function expectRepair(...words: string[]): Promise<string> {
  const outcome = await corrupt(...words);
  expect(succeeded(outcome)).toContain('is over: 1 struck: ');
  expect(outcome.stderr).not.toContain('not healthy');
  await Promise.all([cluster.untilHealthy(), load.untilSteady()]);
  return /\S+\.(wal|snapshot|blk)/.exec(outcome.stdout)?.[0] ?? '';
}

beforeAll(async () => {
  await network.start();
  await cluster.up(load.prepare());
  await load.startWritesAndEvents();
  await cluster.join(second, 'server');
  await cluster.untilHealthy();
});
afterAll(() => cluster.remove());

it('two servers reject disk-corrupt', async () => {
  expect((await corrupt('instance=storage-1')).stderr).toContain('needs intact other copies');
  expect((await corrupt('instance=nats-1')).stderr).toContain('needs intact other copies');
});

it('three servers repair the storage of each, and keep its damaged files', async () => {
  await cluster.join(third, 'server');
  await cluster.untilHealthy();
  for (const [index, host] of network.hosts.entries()) {
    const member = `storage-${index + 1}`;
    // Until the WAL is hit: a member whose WAL is complete needs no repair after the loss of its snapshot.
    for (let seed = 1, path = ''; !path.endsWith('.wal'); seed++) {
      path = await expectRepair(`instance=${member}`, 'damage=truncate', `--seed=${seed}`);
      expect(await host.shell(`find .orrery/services/${member}/damaged -type f`)).toContain(path);
    }
  }
});

it("repair another host's NATS server", async () => {
  await expectRepair('instance=nats-2', 'damage=flip');
});

it('remove a repaired server, and admit a new one', async () => {
  await cluster.removeHost(second);
  await second.replace();
  await cluster.join(second, 'server');
  await Promise.all([cluster.untilHealthy(), load.untilSteady()]);
});

it('have every acknowledged write and event', async () => {
  await load.verify();
  await load.verifyStream();
});
