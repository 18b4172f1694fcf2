/** @needs nats-server */
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { NatsBus, StreamProducer, Subjects } from '@orrery/bus';
import { MemoryLogger, systemHost, systemProcesses } from '@orrery/runtime';
import { RevisionHistory } from '@orrery/service';
import { freePort } from '@orrery/testing';
import { leaveCluster } from '../../../libs/nats-server/src/broker/hosts/store-migration.ts';
import { NatsBroker } from '../../../libs/nats-server/src/broker/nats-broker.ts';
import { eventually } from '../../support/eventually.ts';

const key = { cluster: 'c', name: 'orders', consumer: 'billing' };
const messages = 'jetstream/jetstream/$G/streams/c_events_orders/msgs';
const host = systemHost({ dataFolder: '.', logger: new MemoryLogger() });
let root: string;
let broker: NatsBroker;
let bus: NatsBus;
const path = (...parts: string[]) => join(root, ...parts);

async function start(folder: string, servers = 1): Promise<void> {
  broker = new NatsBroker({
    subjects: new Subjects('orrery'),
    folder: path(folder),
    users: (password) => [{ name: 'tester', password: password('tester'), publish: ['>'], subscribe: ['>'] }],
    certificates: undefined,
    routePorts: servers > 1 ? [await freePort(), await freePort(), await freePort()] : undefined,
    predecessor: undefined,
    host,
    childProcesses: systemProcesses,
    revisions: new RevisionHistory(host.clock),
    storageRevision: async () => undefined,
    onProcess: async () => undefined,
  });
  await broker.start();
  bus = await NatsBus.connect({ ...host, ...broker.credentials('tester') });
}

async function stop(): Promise<void> {
  await bus.close();
  await broker.stop();
}

const emit = (name: string) => new StreamProducer(bus.streams, host, key, 1 << 20).append(name, Buffer.from(name));
const statusMessage = async () => (await broker.units[0]?.status())?.message;

/** The next deliveries, each as its sequence and data. */
async function consume(count: number): Promise<string[]> {
  const seen: string[] = [];
  await eventually(`${count} events are delivered`, async () => {
    const delivery = await bus.streams.next(key, new AbortController().signal);
    if (delivery) {
      await bus.request(delivery.receipt, Buffer.from('+ACK'));
      seen.push(`${delivery.sequence}${Buffer.from(delivery.data)}`);
    }
    return seen.length === count;
  });
  return seen;
}

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'orrery-streams-'));
  await start('one');
  for (const name of 'abc') await emit(name);
  await bus.streams.ensureConsumer(key, 10_000);
  await consume(1);
  await stop();
});

afterEach(async () => {
  await stop();
  rmSync(root, { recursive: true });
});

it('an interrupted rebuild is finished, with the sequences and the position of the consumer', async () => {
  renameSync(path('one/jetstream/jetstream'), path('one/jetstream/set-aside'));
  mkdirSync(path('one', messages), { recursive: true });
  await start('one');
  await emit('d');
  expect(await consume(3)).toEqual(['2b', '3c', '4d']);
  expect(await statusMessage()).toBe('');
  expect(readdirSync(path('one/jetstream'))).toEqual(['jetstream']);
});

it('dead letters keep their failures through a rebuild, and replayed ones neither return nor count as lost [long]', async () => {
  const dead = { ...key, name: 'billing-dead' };
  const failure = { error: 'no: stock', time: '2026-01-01T00:00:00Z', sequence: 7 };
  await start('one');
  await bus.streams.ensure(dead, 1 << 20, true);
  for (const id of 'abcde') await bus.streams.append(dead, 'orders.placed', Buffer.from(id), id, failure);
  for (const sequence of [1, 3, 5]) await bus.streams.deleteEvent(dead, sequence);
  await stop();
  renameSync(path('one/jetstream/jetstream'), path('one/jetstream/set-aside'));
  await start('one');
  expect(await bus.streams.read(dead, 0, 9)).toMatchObject([2, 4].map((sequence) => ({ sequence, failure })));
  expect(await statusMessage()).toBe('');
});

it('a stream whose files are deleted reports that, and its sequences go on [long]', async () => {
  rmSync(path('one/jetstream'), { recursive: true });
  await start('one');
  expect(await statusMessage()).toMatch(/^the stream orders has lost events from #1 to #3;/);
  expect(await emit('d')).toBe(4);
});

it('a stream whose end is cut off reports that, and its consumer skips no new event', async () => {
  const block = path('one', messages, '1.blk');
  truncateSync(block, statSync(block).size - 5);
  await start('one');
  expect(await statusMessage()).toMatch(/^the stream orders has lost events from #3 to #3;/);
  await emit('d');
  expect(await consume(3)).toEqual(['1a', '2b', '4d']);
});

it('a consumer whose position is on disk without its events skips no new event', async () => {
  const position = 'jetstream/jetstream/$G/streams/c_events_orders/obs';
  cpSync(path('one'), path('later'), { recursive: true });
  await start('later');
  for (const name of 'xy') await emit(name);
  await consume(4);
  await stop();
  cpSync(path('later', position), path('one', position), { recursive: true });
  await start('one');
  for (const name of 'def') await emit(name);
  expect(await consume(1)).toEqual(['4d']);
  expect(await statusMessage()).toBe('');
});

it('a server that leaves its cluster keeps the events that only its Raft log has [long]', async () => {
  cpSync(path('one'), path('three/nats-1'), { recursive: true });
  await start('three', 3);
  const producer = new StreamProducer(bus.streams, host, key, 1 << 20);
  // NATS compresses the long ones.
  const lines = Array.from(
    { length: 3_000 },
    (_, line) => `${line ** 2 % 977}${'-'.repeat(line % 300 === 0 ? line : 1)}`,
  );
  const events = ['d', lines.join(), 'e'.repeat(200_000), 'f'];
  for (const event of events) await producer.append('long', Buffer.from(event));
  const block = path('three/nats-2', messages, '1.blk');
  const hasAll = async () => (await broker.units[1]?.observe())?.report?.eventReplicas?.[0]?.lastSequence === 7;
  await eventually('the server has all events', hasAll);
  await broker.units[1]?.server.kill();
  await stop();
  truncateSync(block, readFileSync(block).indexOf('c.events.orders.long'));
  writeFileSync(path('three/nats-2/clustered'), 'nats-2\n');
  await leaveCluster(path('three/nats-2'));
  await start('three/nats-2');
  const stored = await bus.streams.read(key, 0, 9);
  expect(stored.map(({ data }) => Buffer.from(data).toString())).toEqual([...'abc', ...events]);
  expect([await statusMessage(), await emit('g')]).toEqual(['', 8]);
}, 180_000);

it('copies that have made room and disagree are merged, and an unreadable one is kept [long]', async () => {
  for (const [server, names] of Object.entries({ 'nats-1': 'de', 'nats-2': 'x', 'nats-3': '' })) {
    cpSync(path('one'), path('three', server), { recursive: true });
    await start(`three/${server}`);
    for (const name of names) await emit(name);
    await consume(2 + names.length);
    await bus.streams.deleteEvent(key, 1);
    await stop();
  }
  mkdirSync(path('three/nats-3', messages, '2.blk'));
  await start('three', 3);
  expect(new Set(await consume(3))).toEqual(new Set(['4d', '5e', '6x']));
  expect(await emit('f')).toBe(7);
  expect(readdirSync(path('three/nats-3/jetstream'), { recursive: true })).toContainEqual(
    expect.stringMatching(/^damaged-.*msgs.2\.blk$/),
  );
}, 180_000);
