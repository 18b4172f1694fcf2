import { expect, it } from '@jest/globals';
import { SystemTimers } from '@orrery/runtime';
import { occupyMemory } from './occupy-memory.ts';

const timers = new SystemTimers();

it('writes all of the memory, while other work goes on', async () => {
  const order: string[] = [];
  const occupied = occupyMemory(8, timers, new AbortController().signal).finally(() => order.push('occupied'));
  timers.soon(() => order.push('other work'));
  const ballast = await occupied;
  expect([order, ballast.length, ballast.indexOf(0)]).toEqual([['other work', 'occupied'], 8 * 2 ** 20, -1]);
});

it('releases the memory when the fault ends meanwhile', async () => {
  const ended = new AbortController();
  const occupied = occupyMemory(8, timers, ended.signal);
  ended.abort();
  expect((await occupied).length).toBe(0);
});
