import { describe, expect, it } from '@jest/globals';
import { MemoryLogger } from '../log/memory-logger.ts';
import { VirtualTime } from '../time/virtual-time.ts';
import { WorkLoop } from './work-loop.ts';

describe('a work loop', () => {
  function loopOf(work: () => Promise<boolean>, pace: { interval?: number } = { interval: 30_000 }) {
    const options = { name: 'test', retryDelay: 1_000, ...pace };
    const time = new VirtualTime();
    const runs: number[] = [];
    const counted = () => {
      runs.push(time.now());
      return work();
    };
    const loop = new WorkLoop(counted, options, time, new MemoryLogger());
    return { time, runs, loop, secondsOf: () => runs.map((at) => (at - (runs[0] ?? 0)) / 1000) };
  }

  it('works at once, when woken, and at intervals', async () => {
    const { time, loop, secondsOf } = loopOf(() => Promise.resolve(true));
    loop.start();
    await time.advance('10s');
    loop.wake();
    await time.advance('31s');
    expect(secondsOf()).toEqual([0, 10, 40]);
    await loop.stop();
    await loop.stop();
    await time.advance('1h');
    expect(secondsOf()).toHaveLength(3);
  });

  it('tries again after failures, ever more slowly', async () => {
    const { time, loop, secondsOf } = loopOf(() => Promise.reject(new Error('no')));
    loop.start();
    await time.advance('70s');
    expect(secondsOf()).toEqual([0, 1, 3, 7, 15, 31, 61]);
    await loop.stop();
  });

  it('without an interval retries at a constant delay, then waits to be woken', async () => {
    const { time, runs, loop, secondsOf } = loopOf((): Promise<boolean> => Promise.resolve(runs.length > 3), {});
    loop.start();
    await time.advance('1h');
    expect(secondsOf()).toEqual([0, 1, 2, 3]);
    loop.wake();
    await loop.settled();
    expect(secondsOf()).toEqual([0, 1, 2, 3, 3_600]);
    await loop.stop();
  });

  it('does not lose what happens while it works', async () => {
    let finish = (): void => undefined;
    const { runs, time, loop } = loopOf(() => new Promise((resolve) => (finish = () => resolve(true))));
    loop.start();
    await time.advance('1s');
    loop.wake();
    loop.wake();
    finish();
    await time.advance('1s');
    expect(runs).toHaveLength(2);
    finish();
    await loop.stop();
  });
});
