import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, it } from '@jest/globals';
import { AdjustableTime } from './adjustable-time.ts';

const start = Date.UTC(2030, 0, 1);
const hour = 3_600_000;

function paused(): AdjustableTime {
  const time = new AdjustableTime();
  time.pause();
  time.setNow(start);
  return time;
}

describe('adjustable time', () => {
  it('fires timers in order during an advance, and leaves a paused clock exactly that much later', async () => {
    const time = paused();
    const fired: [string, number][] = [];
    const note = (name: string) => () => fired.push([name, Math.round((time.now() - start) / hour)]);
    const late = time.after(7 * hour, note('late'));
    time.after(5 * hour, note('once'));
    time.after(hour, note('cancelled')).cancel();
    const every = time.every(2 * hour - 60_000, note('every'));
    await time.advance(6 * hour);
    expect(fired).toEqual([
      ['every', 2],
      ['every', 4],
      ['once', 5],
      ['every', 6],
    ]);
    expect([time.now(), time.isPaused]).toEqual([start + 6 * hour, true]);
    for (const timer of [late, every]) timer.cancel();
  });

  it('fires only timers without a delay while paused, and the others after resume', async () => {
    const time = paused();
    let hasFired = false;
    const delayed = time.sleep(1).then(() => (hasFired = true));
    await time.sleep(0);
    await time.real.timers.sleep(10);
    expect([hasFired, time.now()]).toEqual([false, start]);
    time.resume();
    expect(await delayed).toBe(true);
  });

  it('skips no time while work is held, but lets a timeout end that work', async () => {
    const time = paused();
    const order: string[] = [];
    time.hold(
      time.real.timers
        .sleep(20)
        .then(() => time.sleep(5))
        .then(() => order.push('held')),
    );
    time.after(hour, () => order.push('timer'));
    await time.advance(2 * hour);
    expect(order).toEqual(['held', 'timer']);
  });

  it('ends an advance where it is when the signal aborts', async () => {
    const time = paused();
    const ended = new AbortController();
    time.after(hour, () => ended.abort());
    await time.advance(24 * hour, ended.signal);
    expect([Math.round((time.now() - start) / hour), time.isPaused]).toEqual([1, true]);
  });

  it("runs each callback in its creator's async context", async () => {
    const [time, storage] = [paused(), new AsyncLocalStorage<string>()];
    const seen: unknown[] = [];
    for (const name of ['a', 'b']) storage.run(name, () => time.after(hour, () => seen.push(storage.getStore())));
    await time.advance(hour);
    expect(seen).toEqual(['a', 'b']);
  });
});
