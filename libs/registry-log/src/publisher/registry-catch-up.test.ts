import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { type Bus, LogExpiredError, MemoryBroker, NatsBus, openRegistryLog, Subjects } from '@orrery/bus';
import { NatsServer } from '@orrery/nats-server';
import { type Host, MemoryLogger, systemHost, systemProcesses, VirtualTime } from '@orrery/runtime';
import { RecordedSource } from '../testing/recorded-source.ts';
import { RegistryCatchUp } from './registry-catch-up.ts';
import { RegistryLogPublisher } from './registry-log-publisher.ts';

const logger = new MemoryLogger();
const range = (first: number, last: number, step = 1) =>
  Array.from({ length: Math.floor((last - first) / step) + 1 }, (_, index) => first + index * step);

let source: RecordedSource;
let subjects: Subjects;
let count = 0;

beforeEach(() => {
  source = new RecordedSource();
  subjects = new Subjects(`c${++count}`);
});

/** Pods at the even revisions, nodes at the odd ones. */
function writeUpTo(last: number, padding = ''): void {
  while (source.revision < last) {
    const key = source.revision % 2 === 1 ? 'pods/default/p' : 'nodes/_/n';
    source.write({ [`/registry/core/${key}`]: JSON.stringify({ apiVersion: 'v1', metadata: { uid: 'u' }, padding }) });
  }
}

describe('a batch from the writer', () => {
  const newCatchUp = () => {
    const bus = new MemoryBroker({ timers: new VirtualTime() }).connect();
    return new RegistryCatchUp({ bus, subjects, source, logger, leads: () => true });
  };
  const read = (catchUp: RegistryCatchUp, after: number, filter = subjects.registryOfAll()) => {
    const { entries, upTo, last } = catchUp.read(after, filter);
    return { positions: entries.map(({ position }) => position), upTo, last };
  };

  it('holds what matches the filter, also from cached subjects', () => {
    writeUpTo(9);
    const catchUp = newCatchUp();
    expect(read(catchUp, 3, subjects.registryOf('', 'pods'))).toEqual({ positions: [4, 6, 8], upTo: 9, last: 9 });
    expect(read(catchUp, 3, subjects.registryOf('', 'nodes', undefined, 'n')).positions).toEqual([5, 7, 9]);
    expect(read(catchUp, 3, subjects.registryOf('', 'nodes', undefined, 'other')).positions).toEqual([]);
  });

  it('needs no history to step over noted entries that do not match', () => {
    writeUpTo(9);
    const catchUp = newCatchUp();
    for (const entry of newCatchUp().read(3, subjects.registryOfAll()).entries) catchUp.noteEntry(entry);
    source.compact(8);
    expect(read(catchUp, 3, subjects.registryOf('', 'services'))).toEqual({ positions: [], upTo: 9, last: 9 });
    expect(read(catchUp, 3, subjects.registryOf('', 'pods')).upTo).toBe(3);
  });

  it('is bounded in revisions and in bytes', () => {
    writeUpTo(3_000);
    expect(read(newCatchUp(), 0)).toMatchObject({ upTo: 2_048, last: 3_000 });
    writeUpTo(3_010, 'x'.repeat(600_000));
    expect(read(newCatchUp(), 3_000).positions).toEqual([3_001, 3_002]);
  });

  it('ends before a revision that is compacted or that no entry can describe', () => {
    writeUpTo(5);
    source.write({ '/registry/core/pods/default/a': '{}', '/registry/core/pods/default/b': '{}' });
    writeUpTo(8);
    source.compact(2);
    expect(read(newCatchUp(), 1)).toEqual({ positions: [], upTo: 1, last: 8 });
    expect(read(newCatchUp(), 2)).toEqual({ positions: [3, 4, 5], upTo: 5, last: 8 });
  });
});

describe('consumers of a stream that stands still [needs nats-server]', () => {
  const user = { name: 'tester', password: 'secret', publish: ['>'], subscribe: ['>'] };
  let host: Host;
  let server: NatsServer;
  let bus: Bus;
  let publisher: RegistryLogPublisher;
  let isPublishing: boolean;

  beforeAll(async () => {
    const folder = (await systemProcesses.run('mktemp', ['-d', '-t', 'orrery-catch-up-XXXXXX'])).stdout.trim();
    host = systemHost({ dataFolder: folder, logger });
    server = new NatsServer({ ...host, folder, port: 0, users: [user], processes: systemProcesses });
    await server.start();
  });
  afterAll(async () => {
    await server.stop();
    await host.disk.remove('');
  });

  beforeEach(async () => {
    bus = await NatsBus.connect({ ...host, servers: [server.address], user: user.name, password: user.password });
    const parts = { ...host, bus, subjects, source };
    const openLog = () => openRegistryLog(bus, subjects);
    isPublishing = true;
    publisher = new RegistryLogPublisher({ ...parts, openLog, leads: () => isPublishing });
    source.onProgress = () => publisher.wake();
    publisher.start();
    new RegistryCatchUp({ ...parts, leads: () => true }).wake();
  });
  afterEach(async () => {
    publisher.stop();
    await bus.close();
  });

  async function reader(filter?: string, behindPatienceMs?: number) {
    const log = await openRegistryLog(bus, subjects);
    const signal = new AbortController().signal;
    const entries = log.follow({ after: 1, filter, signal, behindPatienceMs })[Symbol.asyncIterator]();
    return async (last: number): Promise<number[]> => {
      const positions: number[] = [];
      while (positions.at(-1) !== last) positions.push((await entries.next()).value.position);
      return positions;
    };
  }

  it('get each entry once and in order from the writer, and from the stream again when it goes on', async () => {
    const [all, pods] = [await reader(), await reader(subjects.registryOf('', 'pods'))];
    writeUpTo(10);
    expect(await Promise.all([all(10), pods(10)])).toEqual([range(2, 10), range(2, 10, 2)]);
    isPublishing = false;
    writeUpTo(3_000);
    expect(await Promise.all([all(3_000), pods(3_000)])).toEqual([range(11, 3_000), range(12, 3_000, 2)]);
    expect(await (await openRegistryLog(bus, subjects)).lastPosition()).toBe(10);
    isPublishing = true;
    writeUpTo(3_010);
    expect(await Promise.all([all(3_010), pods(3_010)])).toEqual([range(3_001, 3_010), range(3_002, 3_010, 2)]);
  }, 60_000);

  it('expire, so that they relist, where the writer has compacted what they lack', async () => {
    const all = await reader(undefined, 1_500);
    writeUpTo(10);
    await all(10);
    isPublishing = false;
    writeUpTo(20);
    source.compact(15);
    await expect(all(20)).rejects.toBeInstanceOf(LogExpiredError);
  }, 30_000);
});
