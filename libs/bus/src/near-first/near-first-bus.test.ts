import { describe, expect, it } from '@jest/globals';
import { invariant, MemoryLogger, VirtualTime } from '@orrery/runtime';
import { describeBus } from '../bus.contract.ts';
import { bytes, failure, fill, follow, openLog, text } from '../bus-world.contract.ts';
import { MemoryBroker } from '../memory/memory-broker.ts';
import { PAYLOAD_BYTES_MAX } from '../payload-limit.ts';
import { NearFirstBus } from './near-first-bus.ts';
import { ProcessBroker } from './process-broker.ts';

describeBus('NearFirstBus', async () => {
  const time = new VirtualTime();
  const [near, far] = [new ProcessBroker({ timers: time }), new MemoryBroker({ timers: time })];
  return {
    payloadBytesMax: PAYLOAD_BYTES_MAX,
    connect: async () => new NearFirstBus(near, far.connect(), 'tester'),
    stopBroker: async () => {
      for (const broker of [near, far]) broker.stop();
    },
    startBroker: async () => {
      for (const broker of [near, far]) broker.start();
    },
    syncLogs: async () => undefined,
    crashBroker: async (lostCount) => {
      far.crash(lostCount);
      far.start();
    },
    deleteLog: async (name) => far.deleteLog(name),
    purgeLog: async (name) => far.purgeLog(name),
    until: (condition) => time.runUntil(condition),
    pass: (ms) => time.advance(ms),
    destroy: async () => expect(time.pendingTimers).toBe(0),
  };
});

describe('services of one process', () => {
  const time = new VirtualTime();
  const far = new MemoryBroker({ timers: time });
  const process = (): (() => NearFirstBus) => {
    const near = new ProcessBroker({ timers: time });
    return () => new NearFirstBus(near, far.connect(), 'tester');
  };

  it('answer each other without the broker, and others through it', async () => {
    const [here, there] = [process(), process()];
    const serving = await here().serve('greet', ({ data }) => bytes(`hello ${text(data)}`));
    far.stop();
    expect(text(await here().request('greet', bytes('neighbour')))).toBe('hello neighbour');
    far.start();
    expect(text(await there().request('greet', bytes('stranger')))).toBe('hello stranger');
    await serving.stop();
    expect(await failure(here().request('greet', bytes('nobody')))).toMatchObject({ name: 'NoResponderError' });
  });

  it('ask elsewhere for what none of them answers', async () => {
    const [here, there] = [process(), process()];
    await there().serveMany('count', async function* () {
      for (const number of ['one', 'two']) yield bytes(number);
    });
    const heard: string[] = [];
    for await (const chunk of here().requestMany('count', bytes(''))) heard.push(text(chunk));
    expect(heard).toEqual(['one', 'two']);
  });

  it('are refused an entry that is too large once, and go on', async () => {
    const log = await openLog(process()(), 'large');
    await log.lastPosition();
    const entry = { position: 1, subject: 'large.log.a.x', data: new Uint8Array(PAYLOAD_BYTES_MAX + 1) };
    expect(await failure(log.append(entry, 0))).toMatchObject({ name: 'PayloadTooLargeError' });
    // A second refusal that nobody handles would fail the test here.
    await time.settle();
    await fill(log, 'large', 1, 1);
    expect(await log.lastPosition()).toBe(1);
  });

  it('consume a log through a mirror while its writer moves between processes', async () => {
    const near = new ProcessBroker({ timers: time });
    const [here, there] = await Promise.all([
      openLog(new NearFirstBus(near, far.connect(), 'tester'), 'moving'),
      openLog(far.connect(), 'moving'),
    ]);
    await here.lastPosition();
    const reader = follow(here, { after: 0 });
    await fill(here, 'moving', 1, 2);
    await fill(there, 'moving', 3, 4);

    const ended = new AbortController();
    const end = near.logEnd('moving-log', { subjects: [], bytesMax: 0 });
    const mirroring = end.mirror(there, { timers: time, logger: new MemoryLogger() }, ended.signal);
    await fill(here, 'moving', 5, 5);
    await fill(there, 'moving', 6, 6);
    await time.settle();

    expect(reader).toMatchObject({ positions: [1, 2, 3, 4, 5, 6], error: undefined });
    ended.abort();
    await Promise.all([reader.stop(), mirroring]);
  });

  it('follow what one of them writes without the broker, also from where it had ended before', async () => {
    const [here, there] = [process(), process()];
    const [writer, neighbour, stranger] = await Promise.all(
      [here(), here(), there()].map((bus) => openLog(bus, 'near')),
    );
    invariant(writer && neighbour && stranger, 'all logs are open');
    await fill(writer, 'near', 1, 3);
    const late = [neighbour, stranger].map((log) => follow(log, { after: 1 }));
    await time.runUntil(() => late.every(({ positions }) => positions.length === 2));
    expect(await writer.lastPosition()).toBe(3);
    await fill(writer, 'near', 4, 4);
    await time.runUntil(() => late.every(({ positions }) => positions.length === 3));

    const early = follow(neighbour, { after: 3 });
    far.stop();
    const appending = fill(writer, 'near', 5, 5);
    await time.runUntil(() => [early, ...late.slice(0, 1)].every(({ positions }) => positions.at(-1) === 5));
    expect(late[1]?.positions).toEqual([2, 3, 4]);
    far.start();
    await appending;
    await time.runUntil(() => late[1]?.positions.length === 4);
    expect([early.positions, ...late.map(({ positions }) => positions)]).toEqual([
      [4, 5],
      [2, 3, 4, 5],
      [2, 3, 4, 5],
    ]);
    await Promise.all([early, ...late].map((reader) => reader.stop()));
  });
});
