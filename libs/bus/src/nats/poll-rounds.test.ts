import { expect, it } from '@jest/globals';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import { PollRounds } from './poll-rounds.ts';

function start() {
  const time = new VirtualTime();
  const host = virtualHost({ time, seed: 1 });
  return { time, host, rounds: new PollRounds(host) };
}

it('feeds that start at different times come to poll together, each within its interval and never in its first half', async () => {
  const { time, host, rounds } = start();
  const feeds = Array.from({ length: 12 }, () => ({ polledAt: 0, fractions: [] as number[] }));
  for (const feed of feeds) {
    const next = () => {
      const delay = 2_000;
      feed.polledAt = host.clock.monotonic();
      rounds.within(delay, () => {
        feed.fractions.push((host.clock.monotonic() - feed.polledAt) / delay);
        next();
      });
    };
    next();
    await time.advance(170);
  }

  await time.advance('1m');

  const fractions = feeds.flatMap((feed) => feed.fractions);
  expect(fractions.length).toBeGreaterThan(12 * 30);
  expect(fractions.filter((fraction) => fraction < 0.5 || fraction > 1)).toEqual([]);
  expect(new Set(feeds.map(({ polledAt }) => polledAt)).size).toBe(1);
});

it('a cancelled poll leaves the others of its round alone', async () => {
  const { time, rounds } = start();
  const polled: string[] = [];
  const first = rounds.within(1_000, () => polled.push('first'));
  rounds.within(1_200, () => polled.push('second'));

  first.cancel();
  await time.advance(1_000);

  expect(polled).toEqual(['second']);
});
