/** @needs nats-server */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { systemProcesses } from '@orrery/runtime';
import type { Log, LogEntry } from '../../libs/bus/src/bus.ts';
import { LogExpiredError, WrongPredecessorError } from '../../libs/bus/src/bus-errors.ts';
import { serveCatchUp } from '../../libs/bus/src/catch-up/catch-up.ts';
import type { NatsBus } from '../../libs/bus/src/nats/nats-bus.ts';
import { askAboutLog, type NatsTestBus, natsTestBus } from './nats-test-bus.ts';

let server: NatsTestBus;
let bus: NatsBus;
let other: NatsBus;
let name: string;
let count = 0;

beforeAll(async () => {
  server = await natsTestBus([{ name: 'tester', password: 'secret', publish: ['>'], subscribe: ['>'] }]);
});
afterAll(() => server.destroy());

beforeEach(async () => {
  count += 1;
  name = `l${count}`;
  [bus, other] = await Promise.all([server.connect('tester'), server.connect('tester')]);
});
afterEach(async () => {
  await bus.close();
  await other.close();
});

const openLog = (on: NatsBus): Promise<Log> => on.log(name, { subjects: [`${name}.>`], bytesMax: 256 * 1024 * 1024 });
const entry = (position: number, kind = 'pods', size = 8): LogEntry => ({
  subject: `${name}.${kind}.x`,
  position,
  data: new Uint8Array(size),
});

interface Reader {
  readonly positions: number[];
  error: unknown;
  readonly abort: AbortController;
}

function follow(log: Log, after: number, filter?: string): Reader {
  const reader: Reader = { positions: [], error: undefined, abort: new AbortController() };
  const read = async (): Promise<void> => {
    for await (const { position } of log.follow({ after, filter, signal: reader.abort.signal })) {
      reader.positions.push(position);
    }
  };
  read().catch((error: unknown) => {
    reader.error = error;
  });
  return reader;
}

async function until(condition: () => boolean): Promise<void> {
  for (let waited = 0; !condition(); waited += 5) {
    if (waited > 20_000) throw new Error('the condition was not met in time');
    await server.host.timers.sleep(5);
  }
}

function purge(log: string): Promise<unknown> {
  return askAboutLog(other, log, 'PURGE');
}

it('a follower of everything polls the writer only once a single server has fallen silent', async () => {
  const writer = await openLog(bus);
  const polls: number[] = [];
  let last = 0;
  await serveCatchUp(bus, name, (after) => {
    polls.push(after);
    return { entries: after === last ? [entry(last + 1)] : [], upTo: last + 1, last: last + 1 };
  });
  await writer.append(entry(++last), 0);
  const reader = follow(await openLog(other), 0);
  // Longer than the interval of polls.
  while (last < 6) {
    await server.host.timers.sleep(450);
    await writer.append(entry(last + 1), last++);
  }
  await until(() => reader.positions.includes(7));
  reader.abort.abort();
  expect(polls[0]).toBe(6);
});

describe('a follower with a filter', () => {
  it('gets an entry from the writer that the broker cannot read from its disk', async () => {
    const entries = [1, 2, 3].map((position) => ({ ...entry(position), data: Buffer.from(`entry ${position}`) }));
    const writer = await openLog(bus);
    for (const one of entries) await writer.append(one, one.position - 1);
    await server.server.stop();
    const streams = 'jetstream/jetstream/$G/streams';
    const { disk } = server.host;
    const block = `${streams}/${(await disk.list(streams)).find((stream) => stream.startsWith(`${name}-`))}/msgs/1.blk`;
    const data = Buffer.from((await disk.readFile(block)) ?? []);
    data.write('E', data.indexOf('entry 2'));
    await disk.writeFile(block, data);
    await server.server.start();
    await Promise.all([bus.close(), other.close()]);
    [bus, other] = await Promise.all([server.connect('tester'), server.connect('tester')]);
    await serveCatchUp(bus, name, (after) => ({ entries: entries.slice(after), upTo: 3, last: 3 }));

    const reader = follow(await openLog(other), 0, `${name}.pods.>`);
    await until(() => reader.positions.includes(3));
    reader.abort.abort();
    expect(reader.positions).toEqual([1, 2, 3]);
  });

  it('is told when entries go that were on their way to it', async () => {
    const writer = await openLog(bus);
    await writer.append(entry(1), 0);
    const size = 16 * 1024;
    await Promise.all(Array.from({ length: 2_000 }, (_, at) => writer.append(entry(at + 2, 'pods', size), at + 1)));
    const reader = follow(await openLog(bus), 0, `${name}.pods.>`);
    await until(() => reader.positions.length > 0);
    await purge(name);
    await writer.append(entry(2_002), 2_001);
    await until(() => reader.error !== undefined || reader.positions.length === 2_002);
    if (reader.error === undefined) reader.abort.abort();
    else expect(reader.error).toBeInstanceOf(LogExpiredError);
  });

  it('is told nothing when what goes is what it has had', async () => {
    const writer = await openLog(bus);
    await writer.append(entry(1), 0);
    for (let position = 2; position <= 50; position += 1) await writer.append(entry(position), position - 1);
    const reader = follow(await openLog(other), 0, `${name}.pods.>`);
    await until(() => reader.positions.length === 50);
    // It asks whether it has missed anything as soon as it has caught up; a request behind that one is answered later.
    await other.flush();
    await writer.lastPosition();
    await purge(name);
    await writer.append(entry(51), 50);
    await until(() => reader.positions.length === 51 || reader.error !== undefined);
    expect(reader.error).toBeUndefined();
    reader.abort.abort();
  });
});

describe('the consumers of a connection', () => {
  async function untilConsumerCount(wanted: number): Promise<void> {
    const count = async () =>
      (await askAboutLog<{ state: { consumer_count: number } }>(bus, name, 'INFO')).state.consumer_count;
    // The broker would delete an abandoned consumer by itself, but only after five seconds.
    for (let turn = 0; turn < 200 && (await count()) !== wanted; turn += 1) await other.flush();
    expect(await count()).toBe(wanted);
  }

  it('are one for any number of filters where it shares', async () => {
    const writer = await openLog(bus);
    const kinds = Array.from({ length: 40 }, (_, index) => `kind${index}`);
    for (const [index, kind] of kinds.entries()) await writer.append(entry(index + 1, kind), index);
    await other.close();
    other = await server.connect('tester', { sharesConsumer: true });
    const readers = await Promise.all(kinds.map(async (kind) => follow(await openLog(other), 0, `${name}.${kind}.>`)));
    await until(() => readers.every(({ positions }) => positions.length === 1));
    expect(readers.map(({ positions }) => positions)).toEqual(kinds.map((_, index) => [index + 1]));
    await untilConsumerCount(1);
    for (const { abort } of readers) abort.abort();
    await untilConsumerCount(0);
  });

  it('are deleted when their readers leave, with those that checked for removed entries', async () => {
    const writer = await openLog(bus);
    for (let position = 1; position <= 9; position += 1) await writer.append(entry(position), position - 1);
    const readers = [follow(await openLog(other), 0), follow(await openLog(other), 0, `${name}.pods.>`)];
    await until(() => readers.every(({ positions }) => positions.length === 9));
    for (const { abort } of readers) abort.abort();
    await untilConsumerCount(0);
  });
});

describe('a stream that takes no entries any more', () => {
  it('is deleted by a writer that can write it again, and its reader misses nothing', async () => {
    const writer = await bus.log(name, { subjects: [`${name}.>`], bytesMax: 1024 * 1024, discardsAfterMs: 100 });
    await writer.append(entry(1), 0);
    const reader = follow(await openLog(other), 0);
    await until(() => reader.positions.length === 1);
    const { config } = await askAboutLog<{ config: object }>(other, name, 'INFO');
    await askAboutLog(other, name, 'UPDATE', { ...config, sealed: true });
    await expect(writer.append(entry(2), 1)).rejects.toThrow('sealed');
    while ((await writer.lastPosition()) > 0) await expect(writer.append(entry(2), 1)).rejects.toThrow();
    for (let last = 0; last < 3; last = await writer.lastPosition())
      await writer.append(entry(last + 1), last).catch(() => undefined);
    await until(() => reader.positions.length === 3);
    expect([reader.positions, reader.error]).toEqual([[1, 2, 3], undefined]);
    reader.abort.abort();
  });
});

describe('a log into which somebody else has written', () => {
  it('gives no follower a foreign entry, and goes on when its writer has begun it anew', async () => {
    const writer = await openLog(bus);
    await writer.append(entry(1), 0);
    const reader = follow(await openLog(other), 0);
    await until(() => reader.positions.length === 1);
    await other.request(`${name}.pods.x`, new TextEncoder().encode('by hand'));
    await expect(writer.append(entry(2), 1)).rejects.toMatchObject({ name: 'WrongPredecessorError', last: 2 });
    await writer.append(entry(5), 2);
    await until(() => reader.error !== undefined);
    expect(reader.positions).toEqual([1]);
    expect(reader.error).toBeInstanceOf(LogExpiredError);
  });
});

describe('a log whose files are gone', () => {
  it('is given up, and its writer writes it again', async () => {
    // nats-server 2.9 names the missing file; current releases stop responding.
    const writer = await bus.log(name, { subjects: [`${name}.>`], bytesMax: 256 * 1024 * 1024, discardsAfterMs: 100 });
    for (let position = 1; position <= 5; position += 1) await writer.append(entry(position), position - 1);
    const reader = follow(await openLog(other), 0);
    await until(() => reader.positions.length === 5);
    const folder = await streamFolder();
    // The broker finds out as soon as it needs another file than the one that it has open.
    await systemProcesses.run('rm', ['-r', `${folder}/msgs`]);
    await writeUntilRefused(writer, 6);
    expect(await writer.lastPosition()).toBe(0);
    for (let position = 1; position <= 7; position += 1) await writer.append(entry(position), position - 1);
    expect(await streamFolder()).not.toBe(folder);
    reader.abort.abort();
  }, 60_000);

  async function streamFolder(): Promise<string> {
    const streams = `${server.folder}/jetstream/jetstream/$G/streams`;
    const { stdout } = await systemProcesses.run('ls', [streams]);
    return `${streams}/${stdout.split('\n').find((stream) => stream.startsWith(`${name}-`))}`;
  }

  async function writeUntilRefused(writer: Log, from: number): Promise<void> {
    for (let position = from; position < from + 10_000;) {
      try {
        await writer.append(entry(position, 'pods', 512 * 1024), position - 1);
        position += 1;
      } catch (error) {
        if (error instanceof WrongPredecessorError) return;
      }
    }
  }
});

it('a log drops entries beyond their age, and keeps its end across a restart of the broker', async () => {
  const log = await bus.log(name, { subjects: [`${name}.>`], bytesMax: 1024 * 1024, ageMaxMs: 200 });
  for (const position of [1, 2, 3]) await log.append(entry(position), position - 1);
  while ((await log.firstPosition()) !== 0) await server.host.timers.sleep(20);
  const reconnected = new Promise<void>((resolve) => bus.onReconnect(resolve));
  await server.server.stop();
  await server.server.start();
  await reconnected;
  expect(await log.lastPosition()).toBe(3);
  await log.append(entry(4), 3);
}, 20_000);
