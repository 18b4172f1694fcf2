import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { Life } from '../life/life.ts';
import { AdjustableTime } from './adjustable-time.ts';
import { noteChange } from './timers.ts';

const [second, minute, hour] = [1_000, 60_000, 3_600_000];

describe('an advance over routine timers', () => {
  let time: AdjustableTime;
  let life: Life;
  let start: number;
  beforeEach(() => {
    time = new AdjustableTime();
    time.pause();
    life = new Life(time);
    start = time.now();
  });
  afterEach(() => life.end());

  /** `runs`: the times at which it really ran. */
  function routine(period: number, onRun = () => {}) {
    const seen = { runs: [] as number[], skipped: 0 };
    const run = () => {
      seen.runs.push(time.now() - start);
      onRun();
    };
    life.timers.every(period, run, { period, onSkipped: (runs) => (seen.skipped += runs) });
    return seen;
  }
  const between = (runs: number[], from: number, to: number) => runs.filter((at) => at > from && at < to).length;

  it('runs them at its start and its end, and reports the runs between as skipped', async () => {
    const beats = routine(10 * second);
    await time.advance(24 * hour + 5 * second);
    expect(beats.runs.length).toBeLessThan(25);
    expect(beats.runs.length + beats.skipped).toBe(8640);
    expect(Math.round((beats.runs.at(-1) ?? 0) / (10 * second))).toBe(8640);
  });

  it('runs them for a minute before any other timer, and for two after it', async () => {
    const beats = routine(10 * second);
    life.timers.after(5 * hour + 5 * second, () => {});
    await time.advance(10 * hour);
    expect(between(beats.runs, 5 * hour - 55 * second, 5 * hour + 115 * second)).toBe(17);
    expect(beats.runs.length).toBeLessThan(50);
  });

  it('skips none that has yet to see the last change', async () => {
    const slow = routine(2 * hour);
    life.timers.after(9 * hour, () => {});
    await time.advance(23 * hour);
    expect(slow.runs.map((at) => Math.round(at / hour))).toEqual([2, 10]);
  });

  it('skips none whose run reports a change', async () => {
    const beats = routine(minute, () => noteChange(life.timers));
    await time.advance(hour + 30 * second);
    expect(beats.runs).toHaveLength(60);
  });

  it('skips none while that is prevented, which ends with the process that prevents it', async () => {
    const beats = routine(minute);
    const other = new Life(time);
    other.timers.preventSkips?.();
    await time.advance(hour);
    expect(beats.skipped).toBe(0);
    other.end();
    await time.advance(hour);
    expect(beats.skipped).toBeGreaterThan(50);
  });

  it('takes the end of one for a change', async () => {
    const ending = life.timers.every(hour, () => {}, { period: hour });
    const beats = routine(10 * second, () => beats.runs.length === 11 && ending.cancel());
    await time.advance(30 * minute);
    expect(between(beats.runs, 115 * second, 225 * second)).toBe(11);
  });
});
