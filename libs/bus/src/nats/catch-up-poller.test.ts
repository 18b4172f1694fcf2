import { expect, it } from '@jest/globals';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import { serveCatchUp } from '../catch-up/catch-up.ts';
import { MemoryBroker } from '../memory/memory-broker.ts';
import { CatchUpPoller } from './catch-up-poller.ts';
import type { NatsLogParts } from './nats-log-parts.ts';
import { PollRounds } from './poll-rounds.ts';

/** A poller on several servers. `onPoll` returns how many entries its consumer lacks. */
async function startPoller(tookMs: number, onPoll: () => number) {
  const time = new VirtualTime();
  const host = virtualHost({ time, seed: 1 });
  const bus = new MemoryBroker({ timers: time }).connect();
  const log = { last: 0 };
  await serveCatchUp(bus, 'log', () => {
    const entries = Array.from({ length: onPoll() }, () => ({
      subject: 'a',
      position: ++log.last,
      data: new Uint8Array(),
    }));
    return { entries, upTo: log.last, last: log.last };
  });
  const request: typeof bus.request = (...asked) => time.sleep(tookMs).then(() => bus.request(...asked));
  const connection = { requester: { request }, wire: { isClustered: true }, closed: new AbortController().signal };
  const parts = { ...host, ...connection, name: 'log', pollRounds: new PollRounds(host) } as unknown as NatsLogParts;
  const poller = new CatchUpPoller(parts, 'a', true, { position: () => log.last, take() {}, replaceConsumer() {} });
  poller.start();
  return { time, poller, log };
}

it.each([
  [1, 300, 700],
  [100, 15, 30],
])('a stalled consumer whose writer takes %d ms asks it %d to %d times in ten seconds', async (tookMs, least, most) => {
  const { time, poller, log } = await startPoller(tookMs, () => 1);
  await time.advance('10s');
  poller.stop();
  expect(log.last).toBeGreaterThanOrEqual(least);
  expect(log.last).toBeLessThanOrEqual(most);
});

it('a consumer that keeps delivering polls every two seconds, and again half a second after its last entry', async () => {
  let polls = 0;
  const { time, poller, log } = await startPoller(1, () => {
    polls++;
    return 0;
  });
  for (let entry = 0; entry < 36; entry++) {
    poller.noteDelivered(++log.last);
    await time.advance(250);
  }
  expect(polls).toBe(5);
  await time.advance(260);
  poller.stop();
  expect(polls).toBe(6);
});
