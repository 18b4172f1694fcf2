import { expect, it } from '@jest/globals';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import { serveCatchUp } from '../catch-up/catch-up.ts';
import { MemoryBroker } from '../memory/memory-broker.ts';
import { CatchUpPoller } from './catch-up-poller.ts';
import type { NatsLogParts } from './nats-log-parts.ts';
import { PollRounds } from './poll-rounds.ts';

it.each([
  [1, 300, 700],
  [100, 15, 30],
])('a stalled consumer whose writer takes %d ms asks it %d to %d times in ten seconds', async (tookMs, least, most) => {
  const time = new VirtualTime();
  const host = virtualHost({ time, seed: 1 });
  const bus = new MemoryBroker({ timers: time }).connect();
  let last = 0;
  await serveCatchUp(bus, 'log', () => {
    const entry = { subject: 'a', position: ++last, data: new Uint8Array() };
    return { entries: [entry], upTo: last, last };
  });
  const request: typeof bus.request = (...asked) => time.sleep(tookMs).then(() => bus.request(...asked));
  const connection = { requester: { request }, wire: { isClustered: true }, closed: new AbortController().signal };
  const parts = { ...host, ...connection, name: 'log', pollRounds: new PollRounds(host) } as unknown as NatsLogParts;
  const poller = new CatchUpPoller(parts, 'a', true, { position: () => last, take() {}, replaceConsumer() {} });
  poller.start();
  await time.advance('10s');
  poller.stop();
  expect(last).toBeGreaterThanOrEqual(least);
  expect(last).toBeLessThanOrEqual(most);
});
