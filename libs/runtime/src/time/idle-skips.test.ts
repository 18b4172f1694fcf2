import { describe, expect, it } from '@jest/globals';
import { VirtualTime } from './virtual-time.ts';

const [second, minute, hour] = [1_000, 60_000, 3_600_000];

function heartbeat(time: VirtualTime) {
  const seen = { runs: 0, skipped: 0 };
  time.every(10 * second, () => (seen.runs += 1), { period: 10 * second, onSkipped: (runs) => (seen.skipped += runs) });
  return seen;
}

describe('virtual time with skipIdle', () => {
  const skipping = () => new VirtualTime(0, { skipIdle: true });

  it('reports the runs that an advance skips, and fires other timers on time', async () => {
    const time = skipping();
    const beats = heartbeat(time);
    let firedAt = 0;
    time.after(5 * hour + 1, () => (firedAt = time.now()));
    await time.advance(24 * hour);
    expect([firedAt, time.now(), beats.runs + beats.skipped]).toEqual([5 * hour + 1, 24 * hour, 8640]);
    expect(beats.runs).toBeLessThan(50);
  });

  it('skips nothing in a wait, while that is prevented, or without the option', async () => {
    const [waiting, prevented, plain] = [skipping(), skipping(), new VirtualTime(0)];
    const beats = [waiting, prevented, plain].map(heartbeat);
    prevented.preventSkips();
    await waiting.runUntil(() => waiting.now() >= hour, { limit: 2 * hour });
    await Promise.all([prevented.advance(hour), plain.advance(hour)]);
    expect(beats).toEqual(Array(3).fill({ runs: 360, skipped: 0 }));
  });

  it('fires a background timer at the end of the skip that passes it, and never sets the clock back', async () => {
    const time = skipping();
    const firedAt: number[] = [];
    for (const delay of [minute, hour]) time.backgroundTimers().after(delay, () => firedAt.push(time.now()));
    heartbeat(time);
    await time.advance(2 * hour);
    expect(firedAt).toEqual([minute, 2 * hour - 61 * second]);
  });

  it('fires timers of every kind in order of their time, then of their making', async () => {
    const time = skipping();
    const order: string[] = [];
    time.after(5, () => order.push('routine'), { period: 5 });
    time.backgroundTimers().after(5, () => order.push('background'));
    time.after(5, () => order.push('plain'));
    time.backgroundTimers().after(4, () => order.push('earlier'));
    expect(time.pendingTimers).toBe(4);
    await time.advance(5);
    expect(order).toEqual(['earlier', 'routine', 'background', 'plain']);
  });
});
