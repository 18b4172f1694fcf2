/**
 * @needs go, haproxy, curl, mkfs.ext4, losetup, perl
 * @ordered
 */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { succeeded } from '../support/orrery-command.ts';
import type { Host } from './harness/host.ts';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';
import { eventBlocks, Load } from './load/load.ts';

jest.setTimeout(900_000);

const network = new HostNetwork(3);
const [first, second, third] = [network.host(1), network.host(2), network.host(3)];
const cluster = new HostCluster(network);
const load = new Load(cluster);

/** Changes one byte of the text, in place. */
const overwrite = `open F, "+<", $_ or die; local $/; $at = index <F>, $ENV{TEXT}; if ($at >= 0) { seek F, $at, 0; print F "!"; print "struck" }`;

async function damage(host: Host, text: string | undefined, files = eventBlocks): Promise<void> {
  expect(await host.shell(`TEXT=$1 perl -e 'for (@ARGV) { ${overwrite} }' .orrery/${files}`, String(text))).toContain(
    'struck',
  );
}

const keptOn = async (host: Host) => Number(await host.shell('ls .orrery/nats/jetstream | grep -c damaged- || true'));
const nats = async (host: Host, verb: string) =>
  succeeded(await host.orrery(verb, `nats-${network.hosts.indexOf(host) + 1}`));

async function expectWhole(events: readonly string[]): Promise<void> {
  await eventually('every server has every event', async () => {
    for (const server of cluster.servers) await load.verifyFiles(server, events);
    return true;
  });
  await Promise.all([cluster.untilHealthy(), load.untilSteady()]);
  await load.verify();
}

beforeAll(async () => {
  await network.start();
  await cluster.up(load.prepare());
  await load.startWritesAndEvents();
  for (const host of [second, third]) await cluster.join(host, 'server');
  await load.untilSteady();
  await expectWhole(load.storedEvents());
});
afterAll(() => cluster.remove());

it('a running server replaces a damaged block, and keeps it', async () => {
  const events = load.storedEvents();
  await damage(second, events[1]);
  await expectWhole(events);
  expect(await keptOn(second)).toBe(1);
});

it('two servers that are damaged in different places repair each other while the third is off', async () => {
  const events = load.storedEvents();
  await third.cutPower();
  for (const host of [first, second]) await nats(host, 'stop');
  await Promise.all([damage(first, events[2]), damage(second, events[3])]);
  await Promise.all([first, second].map((host) => nats(host, 'start')));
  for (const host of [first, second]) await load.verifyFiles(host, events.slice(0, 4));
  await third.boot();
  await cluster.restart(third);
  await expectWhole(events);
});

it("a server with a damaged Raft group starts empty beside the others' copies, and keeps its data", async () => {
  const [events, kept] = [load.storedEvents(), await keptOn(first)];
  await nats(first, 'stop');
  await damage(first, '_meta_', 'nats/jetstream/jetstream/?SYS/_js_/_meta_/meta.inf');
  await nats(first, 'start');
  await expectWhole(events);
  expect(await keptOn(first)).toBe(kept + 1);
});

it('an event whose only intact copy is on a server that is off is reported, and delivered when that returns', async () => {
  const events = load.storedEvents();
  await third.cutPower();
  for (const host of [first, second]) await damage(host, events[4]);
  const deliveries = load.deliveriesOf(events[4]);
  await eventually('the event is reported', async () =>
    /lost events from #\d+/.test((await first.orrery('status')).stdout),
  );
  await third.boot();
  await cluster.restart(third);
  await expectWhole(events);
  await eventually('the event is delivered again', async () => load.deliveriesOf(events[4]) > deliveries);
});

it('an event that no server has fails status --check until its loss is acknowledged', async () => {
  const event = load.storedEvents()[5];
  for (const host of cluster.servers) await nats(host, 'stop');
  for (const host of cluster.servers) await damage(host, event);
  await Promise.all(cluster.servers.map((host) => nats(host, 'start')));
  const { exitCode, stdout } = await second.orrery('status', '--check');
  expect([exitCode, stdout.match(/has lost events from #(\d+) to #\1;/g)?.length]).toEqual([1, 3]);
  succeeded(await second.orrery('events', 'acknowledge-loss', 'orders'));
  await Promise.all([cluster.untilHealthy(), load.untilSteady()]);
});
