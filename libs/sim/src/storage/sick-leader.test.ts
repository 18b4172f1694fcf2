import { describe, expect, it } from '@jest/globals';
import { repetitions } from '../../../../tools/test/variations.ts';
import { runSickLeader, type Sickness } from './sick-leader.ts';

const seeds = Array.from({ length: repetitions(1, 20) }, (_, at) => Number(process.env.ORRERY_TEST_SEED) + at);
const growing = [600, 1_200, 1_800].map((delayMs) => ({ delayMs }));

describe.each(seeds)('with seed %i', (seed) => {
  it.each<[string, Sickness]>([
    ['grow later', { weathers: growing }],
    ['grow later on their way out', { weathers: growing, direction: 'out' }],
    ['grow later on their way in', { weathers: growing, direction: 'in' }],
    ['are half lost', { weathers: [{ lossChance: 0.5 }] }],
    ['are half lost on their way out', { weathers: [{ lossChance: 0.5 }], direction: 'out' }],
    ['overtake each other', { weathers: [{ jitterMs: 1_500 }] }],
  ])('a leader whose messages %s is replaced, and writes stop for under five seconds', async (_, sickness) => {
    const { stopMs, stillLeads } = await runSickLeader(seed, sickness);
    expect(stillLeads).toBe(false);
    expect(stopMs).toBeLessThan(5_000);
  });

  it('a leader with a slow disk commits on the disks of the others', async () => {
    const { stopMs, elections } = await runSickLeader(seed, { weathers: [], slowness: 1_000 });
    expect(stopMs).toBeLessThan(1_000);
    expect(elections).toBe(0);
  });

  it('the leadership changes at most once when all members are slow', async () => {
    const { stopMs, elections } = await runSickLeader(seed, { weathers: [{ delayMs: 300 }], isShared: true });
    expect(elections).toBeLessThanOrEqual(1);
    expect(stopMs).toBeLessThan(5_000);
  });
});
