/** @needs nats-server */
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { MemoryLogger, systemHost } from '@orrery/runtime';
import type { Bus } from '../../libs/bus/src/bus.ts';
import { NotPermittedError } from '../../libs/bus/src/bus-errors.ts';
import { bytes, text } from '../../libs/bus/src/bus-world.contract.ts';
import { MemoryBroker } from '../../libs/bus/src/memory/memory-broker.ts';
import { type ConsumerWork, StreamConsumer } from '../../libs/bus/src/streams/stream-consumer.ts';
import { StreamProducer } from '../../libs/bus/src/streams/stream-producer.ts';
import {
  consumerSubjects,
  producerSubjects,
  streamSubjects,
  surveySubjects,
} from '../../libs/bus/src/streams/stream-subjects.ts';
import type { ConsumerKey, Delivery, Streams } from '../../libs/bus/src/streams/streams.ts';
import { natsTestBus } from './nats-test-bus.ts';

const host = systemHost({ dataFolder: '.', logger: new MemoryLogger() });
const keyOf = (name: string) => ({ cluster: 'c', name, consumer: 'reader' });
const keys = [
  'kept',
  'failing',
  'silent',
  'full',
  'retried',
  'brim',
  'shrunk',
  'guarded',
  'ordered',
  'crowded',
  'dead',
].map(keyOf);
const admin = (key: ConsumerKey) => [
  ...surveySubjects,
  streamSubjects.stream(key, 'MSG.DELETE'),
  streamSubjects.consumer(key, 'DELETE'),
];
const users = Object.entries({ writer: producerSubjects, reader: consumerSubjects, admin }).map(([name, subjects]) => ({
  name,
  password: name,
  publish: keys.flatMap(subjects),
  subscribe: [`_INBOX.${name}.>`],
}));
const bytesMax = 1 << 20;
const { signal } = new AbortController();

const brokers = {
  memory: async () => {
    const broker = new MemoryBroker(host);
    return {
      connect: async (user: string): Promise<Bus> =>
        broker.connect({ user, rights: users.find(({ name }) => name === user) }),
      restart: async () => {
        broker.crash(0);
        broker.start();
      },
      destroy: async () => broker.stop(),
    };
  },
  NATS: async () => {
    const { server, connect, destroy } = await natsTestBus(users);
    const restart = async () => {
      await server.kill();
      await server.discardStreams();
      await server.start();
    };
    return { connect, restart, destroy };
  },
};

describe.each(Object.entries(brokers))('streams on %s', (_, start) => {
  let broker: Awaited<ReturnType<typeof brokers.memory>>;
  const cleanups: (() => Promise<void>)[] = [];
  beforeAll(async () => {
    broker = await start();
  });
  afterEach(async () => {
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
  });
  afterAll(() => broker.destroy());

  async function connect(user: string) {
    const bus = await broker.connect(user);
    cleanups.push(() => bus.close());
    return bus;
  }
  const streamsOf = async (user: string) => (await connect(user)).streams as Streams;
  const producerOf = async (name: string, size = bytesMax) =>
    new StreamProducer(await streamsOf('writer'), host, keyOf(name), size);
  /** Resolves with the first event that it gives up. */
  async function consume(name: string, work: Partial<ConsumerWork> & Pick<ConsumerWork, 'handle'>) {
    const { promise, resolve } = Promise.withResolvers<Delivery>();
    const consumer = new StreamConsumer(await streamsOf('reader'), host, {
      key: keyOf(name),
      bytesMax,
      giveUp: async (one) => resolve(one),
      ...work,
    });
    cleanups.push(() => consumer.stop());
    return promise;
  }

  it('keep events in order for a later consumer, through a killed and repaired broker, and each id once', async () => {
    const key = keyOf('kept');
    await (await producerOf('kept')).append('a', bytes('one'));
    await broker.restart();
    const [writer, reader] = [await streamsOf('writer'), await streamsOf('reader')];
    for (const _ of [1, 2]) expect(await writer.append(key, 'b.c', bytes(''), 'same')).toBe(2);
    await reader.ensureConsumer(key, 10_000);
    expect(text((await reader.next(key, signal))?.data ?? bytes(''))).toBe('one');
    expect(await reader.next(key, signal)).toMatchObject({ event: 'b.c', sequence: 2, attempt: 1 });
    expect(await reader.read(key, 0, 1)).toMatchObject([{ event: 'b.c', sequence: 2 }]);
    expect(await reader.read(key, 2, 5)).toEqual([]);
  });

  it('redeliver a failing event up to the limit, and go on with the others', async () => {
    const producer = await producerOf('failing');
    for (const event of ['bad', 'good']) await producer.append(event, bytes(event));
    const seen: string[] = [];
    const handle = async ({ event, attempt }: Delivery) => {
      seen.push(`${event} ${attempt}`);
      if (event === 'bad') throw new Error('no');
    };
    expect(await consume('failing', { handle, deliveriesMax: 3, backoffMs: 200 })).toMatchObject({ event: 'bad' });
    expect(seen.sort()).toEqual(['bad 1', 'bad 2', 'bad 3', 'good 1']);
  });

  it('store appends that nobody awaits in the order of the calls, through a restart', async () => {
    const producer = await producerOf('ordered');
    const twenty = () => Array.from({ length: 20 }, () => producer.append('a', bytes('')));
    const before = twenty();
    await before[0];
    const [restarted, during] = [broker.restart(), twenty()];
    await restarted;
    const sequences = await Promise.all([...before, ...during, ...twenty()]);
    expect(sequences).toEqual(sequences.toSorted((a, b) => a - b));
    expect(new Set(sequences).size).toBe(60);
  }, 60_000);

  it('go on while more than 1,000 events wait for their retries, and report them as a backlog', async () => {
    const [key, producer, admin] = [keyOf('crowded'), await producerOf('crowded'), await streamsOf('admin')];
    await Promise.all([...Array(1_010).fill('bad'), 'good', 'later'].map((event) => producer.append(event, bytes(''))));
    const reader = await streamsOf('reader');
    await reader.ensureConsumer(key, 600_000);
    let delivery = await reader.next(key, signal);
    for (; delivery?.event === 'bad'; delivery = await reader.next(key, signal))
      await reader.acknowledge(key, delivery, 600_000);
    expect(delivery).toMatchObject({ event: 'good', sequence: 1_011 });
    expect(await admin.names('c')).toContain('crowded');
    expect(await admin.names('other')).toEqual([]);
    expect((await admin.state(key))?.consumers).toMatchObject([{ name: 'reader', pending: 1, unacknowledged: 1_011 }]);
    await admin.deleteConsumer(key);
    expect(await admin.state(key)).toMatchObject({ first: 1, last: 1_012, counts: { bad: 1_010 }, consumers: [] });
  }, 60_000);

  it("keep a dead letter's failure, and read past deleted events", async () => {
    const [key, producer, reader] = [keyOf('dead'), await producerOf('dead'), await streamsOf('reader')];
    const failure = { error: 'größer\r\nNats-Msg-Id: 1', time: '2026-01-02T03:04:05Z', sequence: 7 };
    for (const one of [failure, undefined, failure, failure, failure])
      await producer.append('a.b', bytes(''), one, 'trace=1');
    for (const sequence of [3, 5]) await (await streamsOf('admin')).deleteEvent(key, sequence);
    expect(await reader.read(key, 0, 2)).toMatchObject([
      { sequence: 2, failure: undefined },
      { sequence: 4, failure, metadata: 'trace=1' },
    ]);
    expect(await reader.peek(key, 2)).toMatchObject({ sequence: 4 });
    expect(await reader.peek(key, 4)).toBeUndefined();
  });

  it('count the deliveries to a consumer that dies of an event', async () => {
    const [key, reader] = [keyOf('silent'), await streamsOf('reader')];
    await (await producerOf('silent')).append('poison', bytes('x'));
    await reader.ensureConsumer(key, 100);
    for (const attempt of [1, 2]) expect(await reader.next(key, signal)).toMatchObject({ sequence: 1, attempt });
    const handle = async () => undefined;
    expect(await consume('silent', { handle, deliveriesMax: 2, ackWaitMs: 100 })).toMatchObject({ attempt: 3 });
  });

  it('make room only by removing acknowledged events', async () => {
    const [key, reader, producer] = [keyOf('full'), await streamsOf('reader'), await producerOf('full', 25_000)];
    const append = () => producer.append('big', new Uint8Array(10_000));
    await append().then(append);
    await expect(append()).rejects.toThrow('the stream full is full, and it has no consumer');
    await reader.ensureConsumer(key, 10_000);
    const first = (await reader.next(key, signal)) as Delivery;
    await expect(append()).rejects.toThrow('reader has not acknowledged its oldest event');
    await reader.acknowledge(key, first, 'done');
    await reader.next(key, signal);
    await reader.read(key, 0, 2);
    expect(await append()).toBe(3);
    expect(await reader.read(key, 0, 9)).toMatchObject([{ sequence: 2 }, { sequence: 3 }]);
  });

  it('never drop an unacknowledged event for one that nearly fits', async () => {
    const [key, writer] = [keyOf('brim'), await streamsOf('writer')];
    await writer.ensure(key, 1_024, true);
    await writer.append(key, 'a', new Uint8Array(500), 'first');
    for (let size = 520; size > 200; size -= 20)
      await writer
        .append(key, 'a', new Uint8Array(size), `${size}`)
        .catch((error) => expect(error.name).toBe('StreamFullError'));
    expect(await writer.read(key, 0, 9)).toMatchObject([{ sequence: 1 }, { sequence: 2 }]);
  });

  it('keep unacknowledged events when their size is lowered', async () => {
    const [key, writer, producer] = [keyOf('shrunk'), await streamsOf('writer'), await producerOf('shrunk')];
    for (const _ of [1, 2, 3]) await producer.append('a', new Uint8Array(1_000));
    await writer.ensure(key, 2_000, true);
    expect(await writer.read(key, 0, 9)).toHaveLength(3);
  });

  it('still redeliver a failed event after making room', async () => {
    const [key, reader, producer] = [keyOf('retried'), await streamsOf('reader'), await producerOf('retried', 25_000)];
    const append = () => producer.append('big', new Uint8Array(10_000));
    const next = async () => (await reader.next(key, signal)) as Delivery;
    await append().then(append);
    await reader.ensureConsumer(key, 10_000);
    await reader.acknowledge(key, await next(), 'done');
    const failed = await next();
    await reader.read(key, 0, 2);
    await append();
    expect(await next()).toMatchObject({ sequence: 3 });
    await reader.acknowledge(key, failed, 1);
    expect(await next()).toMatchObject({ sequence: 2, attempt: 2 });
  });

  it('deny what a user has not declared', async () => {
    const [key, writer, reader, bus] = [
      keyOf('guarded'),
      await streamsOf('writer'),
      await streamsOf('reader'),
      await connect('reader'),
    ];
    await writer.ensure(key, bytesMax, true);
    for (const call of [
      () => reader.append(key, 'a', bytes(''), 'id'),
      () => reader.ensure(key, 2 * bytesMax, true),
      () => reader.ensureConsumer({ ...key, consumer: 'other' }, 1_000),
      () => reader.read(keyOf('foreign'), 0, 1),
      () => writer.next(key, signal),
      () => writer.ensure(keyOf('foreign'), bytesMax, true),
      () => bus.request('c.kv', bytes('')),
      () => bus.subscribe('c.events.>', () => undefined),
    ])
      await expect(call()).rejects.toThrow(NotPermittedError);
  });
});
