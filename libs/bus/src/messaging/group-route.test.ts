import { beforeEach, expect, it } from '@jest/globals';
import { MemoryLogger, VirtualTime } from '@orrery/runtime';
import type { BusRights, RequestOptions } from '../bus.ts';
import { RequestTimeoutError } from '../bus-errors.ts';
import { MemoryBroker } from '../memory/memory-broker.ts';
import { MemoryBus } from '../memory/memory-bus.ts';
import { MemoryWire } from '../memory/memory-wire.ts';
import type { WireMessage } from './wire.ts';

const subject = 'c.work.now';
let time: VirtualTime;
let broker: MemoryBroker;
/** The requests that were carried out, as `MEMBER:REQUEST`. */
let done: string[];
let sent: number;

/** A connection whose process can be slow or frozen: its messages wait in the socket. */
class Connection extends MemoryWire {
  delayMs = 0;
  private readonly reconnectListeners: (() => void)[] = [];
  private backlog: (() => void)[] | undefined;

  freeze(): void {
    this.backlog = [];
  }

  thaw(): void {
    const { backlog = [] } = this;
    this.backlog = undefined;
    for (const deliver of backlog) deliver();
  }

  /** What has waited in the old socket is lost. */
  reconnect(): void {
    this.backlog = undefined;
    for (const listener of this.reconnectListeners) listener();
  }

  override onReconnect(listener: () => void): () => void {
    this.reconnectListeners.push(listener);
    return super.onReconnect(listener);
  }

  override receive(pattern: string, queue: string | undefined, deliver: (message: WireMessage) => void) {
    return super.receive(pattern, queue, (message) => {
      if (this.backlog) this.backlog.push(() => deliver(message));
      else if (this.delayMs > 0) time.after(this.delayMs, () => deliver(message));
      else deliver(message);
    });
  }
}

function connect(name: string, rights?: BusRights) {
  const wire = new Connection(broker, `_INBOX.user.${name}`, rights);
  return { wire, bus: new MemoryBus({ wire, timers: time, clock: time, logger: new MemoryLogger() }, broker) };
}

async function member(name: string, { takesRollCalls = true, workMs = 0 } = {}) {
  const { wire, bus } = connect(name);
  const state = { wire, bus, isWell: true };
  await bus.serve(
    'c.work.*',
    async (message) => {
      expect(message.subject).toBe(subject);
      done.push(`${name}:${Buffer.from(message.data)}`);
      if (workMs > 0) await time.sleep(workMs);
      return Buffer.from(name);
    },
    { queue: 'work', isWell: takesRollCalls ? () => state.isWell : undefined },
  );
  return state;
}

/** Its requests resolve with the member's name, or with the error. */
function requester(options: RequestOptions = {}, rights?: BusRights) {
  const { bus } = connect('requester', rights);
  return () =>
    bus
      .request(subject, Buffer.from(`${sent++}`), { group: 'work', timeoutMs: 10_000, ...options })
      .then((reply) => Buffer.from(reply).toString())
      .catch((error: unknown) => error);
}

/** Sends a request in each interval, and returns their distinct outcomes. */
async function outcomes(ask: () => Promise<unknown>, durationMs: number, intervalMs = 100): Promise<Set<unknown>> {
  const all: unknown[] = [];
  const count = durationMs / intervalMs;
  for (let at = 0; at < count; at++) {
    void ask().then((outcome) => all.push(outcome));
    await time.advance(intervalMs);
  }
  await time.runUntil(() => all.length === count);
  return new Set(all);
}

const expectNothingTwice = () => expect(new Set(done.map((one) => one.split(':')[1])).size).toBe(done.length);

beforeEach(() => {
  time = new VirtualTime();
  broker = new MemoryBroker({ timers: time });
  [done, sent] = [[], 0];
});

it.each([100, 2_000, 10_000])(
  'with a request every %d ms, a frozen member gets none after three seconds, and gets them again later',
  async (intervalMs) => {
    const [a] = [await member('a'), await member('b'), await member('c')];
    const ask = requester();
    await outcomes(ask, 20_000, intervalMs);
    a.wire.freeze();
    for (let at = 0; at < 3_000; at += intervalMs) {
      void ask();
      await time.advance(intervalMs);
    }
    expect(['b', 'c']).toEqual(expect.arrayContaining([...(await outcomes(ask, 120_000, intervalMs))]));
    a.wire.thaw();
    expect(await outcomes(ask, 6_000)).toEqual(new Set(['a', 'b', 'c']));
    expectNothingTwice();
  },
);

it('a burst of first requests is shared among the members that respond', async () => {
  const [a] = [await member('a'), await member('b'), await member('c')];
  a.wire.freeze();
  const ask = requester();
  const replies = Promise.all(Array.from({ length: 10 }, ask));
  await time.advance(100);
  expect(new Set(await replies)).toEqual(new Set(['b', 'c']));
});

it('a frozen member that the requester has never seen costs it one request', async () => {
  const [a] = [await member('a'), await member('b')];
  a.wire.freeze();
  const ask = requester();
  await outcomes(ask, 6_000, 2_000);
  expect(await outcomes(ask, 60_000, 2_000)).toEqual(new Set(['b']));
});

it.each([
  ['the known member', 'a', 'b'],
  ['one that has joined unseen', 'b', 'a'],
])('a requester with a short timeout turns away from %s when that freezes', async (_, frozen, other) => {
  const a = await member('a');
  const ask = requester({ timeoutMs: 300 });
  await outcomes(ask, 2_000);
  const b = await member('b');
  (frozen === 'a' ? a : b).wire.freeze();
  await outcomes(ask, 5_000, 500);
  expect(await outcomes(ask, 20_000, 500)).toEqual(new Set([other]));
});

it.each([
  [true, 4_000],
  [false, 10_000],
])(
  'with givesUp %s, a request at a frozen member fails after %d ms, and is not sent again',
  async (givesUp, timeoutMs) => {
    const [a] = [await member('a'), await member('b')];
    const ask = requester({ givesUp });
    await outcomes(ask, 1_000);
    a.wire.freeze();
    expect(await outcomes(ask, 200)).toEqual(new Set(['b', new RequestTimeoutError(subject, timeoutMs)]));
    a.wire.thaw();
    await time.advance(100);
    expect(done).toHaveLength(sent);
  },
);

it('when all members are slow, all keep their work and no request fails', async () => {
  const all = [await member('a'), await member('b'), await member('c')];
  const ask = requester({ givesUp: true });
  await outcomes(ask, 1_000);
  for (const [index, { wire }] of all.entries()) wire.delayMs = 1_000 + 3_000 * index;
  expect(await outcomes(ask, 30_000)).toEqual(new Set(['a', 'b', 'c']));
  expectNothingTwice();
});

it('a member that works long on a request is not given up on', async () => {
  for (const name of ['a', 'b']) await member(name, { workMs: 8_000 });
  expect(await outcomes(requester({ givesUp: true }), 1_000)).toEqual(new Set(['a', 'b']));
});

it('an unwell member gets requests only if all are unwell', async () => {
  const [a, b] = [await member('a'), await member('b')];
  const ask = requester();
  a.isWell = false;
  expect(await outcomes(ask, 5_000)).toEqual(new Set(['b']));
  b.isWell = false;
  expect(await outcomes(ask, 5_000)).toEqual(new Set(['a', 'b']));
});

it('a member that leaves costs no request, and one that joins gets its share', async () => {
  const [a] = [await member('a'), await member('b'), await member('c')];
  const ask = requester();
  await outcomes(ask, 1_000);
  await a.bus.close();
  expect(await outcomes(ask, 1_000)).toEqual(new Set(['b', 'c']));
  await member('d');
  expect(await outcomes(ask, 3_000)).toEqual(new Set(['b', 'c', 'd']));
  expectNothingTwice();
});

it.each<[string, (lost: Awaited<ReturnType<typeof member>>) => unknown]>([
  ['has left the broker', ({ wire }) => wire.close()],
  ['has connected again', ({ wire }) => wire.reconnect()],
])('a request that is lost with a member that %s fails within three seconds', async (_, disrupt) => {
  const [a] = [await member('a'), await member('b')];
  const ask = requester({ givesUp: true });
  await outcomes(ask, 1_000);
  a.wire.freeze();
  const begunAt = time.monotonic();
  const both = outcomes(ask, 200);
  time.after(300, () => disrupt(a));
  expect([...(await both)]).toEqual(['b', expect.any(RequestTimeoutError)]);
  expect(time.monotonic() - begunAt).toBeLessThan(3_000);
});

it('members of an earlier release, and a requester without the permission, use the queue group', async () => {
  for (const name of ['a', 'b']) await member(name, { takesRollCalls: false });
  expect(await outcomes(requester(), 3_000)).toEqual(new Set(['a', 'b']));
  await member('c');
  const { bus } = connect('narrow', { publish: [subject], subscribe: ['>'] });
  const ask = async () => `${Buffer.from(await bus.request(subject, Buffer.from('x'), { group: 'work' }))}`;
  expect(await outcomes(ask, 3_000)).toEqual(new Set(['a', 'b', 'c']));
});

it.each([1, 3])('Lease renewals at %d healthy members cause few roll calls, and leave no timer', async (count) => {
  for (let at = 0; at < count; at++) await member(`m${at}`);
  let rollCalls = 0;
  connect('listener').wire.receive('c.member._.>', undefined, () => rollCalls++);
  await outcomes(requester(), 600_000, 2_000);
  expect(rollCalls).toBeLessThanOrEqual(count === 1 ? 10 : 40);
  expect(time.pendingTimers).toBe(0);
});
