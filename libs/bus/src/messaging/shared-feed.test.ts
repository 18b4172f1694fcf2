import { describe, expect, it } from '@jest/globals';
import { SeededRandom, VirtualTime } from '@orrery/runtime';
import type { FollowOptions } from '../bus.ts';
import { LogExpiredError } from '../bus-errors.ts';
import { follow } from '../bus-world.contract.ts';
import { MemoryBroker } from '../memory/memory-broker.ts';
import { SharedFeed } from './shared-feed.ts';

const kinds = ['a', 'b', 'c'];

async function sharedLog() {
  const time = new VirtualTime();
  const log = await new MemoryBroker({ timers: time }).connect().log('l', { subjects: ['l.>'], bytesMax: 1e6 });
  const signals: AbortSignal[] = [];
  const counted = (options: FollowOptions) => {
    signals.push(options.signal);
    return log.follow(options);
  };
  const feed = new SharedFeed({ follow: counted }, time);
  let last = 0;
  return {
    time,
    last: () => last,
    consumerCount: () => signals.filter(({ aborted }) => !aborted).length,
    read: (after: number, kind: string) =>
      follow({ ...log, follow: (options) => feed.follow(options) }, { after, filter: `l.${kind}` }),
    async append(position = last + 1) {
      const appending = log.append({ subject: `l.${kinds[position % 3]}`, position, data: new Uint8Array() }, last);
      last = position;
      await time.advance(1);
      await appending;
    },
  };
}

describe('a shared feed', () => {
  it.each([1, 2, 3, 4, 5])(
    'gives each reader its entries once and in order, wherever it joins: seed %d',
    async (seed) => {
      const random = new SeededRandom(seed);
      const log = await sharedLog();
      const joined = [];
      for (let step = 0; step < 200; step++) {
        if (random.integer(5) === 0) {
          const [after, kind] = [random.integer(log.last() + 3), random.integer(3)];
          joined.push({ after, kind, reader: log.read(after, kinds[kind] ?? '') });
        }
        await log.append();
        await log.time.advance(random.integer(8));
        expect(log.consumerCount()).toBeLessThanOrEqual(1);
      }
      for (let step = 0; step < 3; step++) await log.append();
      await log.time.advance(20_000);
      const all = Array.from({ length: log.last() }, (_, index) => index + 1);
      for (const { after, kind, reader } of joined) {
        expect(reader.error).toBeUndefined();
        expect(reader.positions).toEqual(all.filter((position) => position > after && position % 3 === kind));
        await reader.stop();
      }
      expect(log.consumerCount()).toBe(0);
    },
  );

  it('expires only the readers whose position is gone or never comes', async () => {
    const log = await sharedLog();
    await log.append(9);
    const current = log.read(8, 'a');
    await log.time.advance(100);
    const [old, ahead] = [log.read(2, 'a'), log.read(1_000, 'a')];
    await log.time.advance(20_000);
    for (let step = 0; step < 3; step++) await log.append();
    await log.time.advance(100);
    expect([old.error, ahead.error]).toEqual([expect.any(LogExpiredError), expect.any(LogExpiredError)]);
    expect([current.positions, current.error]).toEqual([[9, 12], undefined]);
  });
});
