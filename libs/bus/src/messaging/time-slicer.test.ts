import { expect, it } from '@jest/globals';
import { SystemTimers } from '@orrery/runtime';
import { ConcurrencyGate } from './concurrency-gate.ts';
import { TimeSlicer } from './time-slicer.ts';

/** The order in which five requests of a millisecond each and another socket are served, with slices of two milliseconds. */
async function order(otherSocketMs: number): Promise<(number | string)[]> {
  const timers = new SystemTimers();
  let now = 0;
  const gate = new ConcurrencyGate(100, 100, new TimeSlicer(2, { monotonic: () => now }, timers));
  const seen: (number | string)[] = [];
  const otherSocket = () => {
    if (seen.includes(5)) return;
    seen.push('other');
    now += otherSocketMs;
    timers.soon(otherSocket);
  };
  timers.soon(otherSocket);
  for (const request of [1, 2, 3, 4, 5])
    gate.run(async () => {
      seen.push(request);
      now += 1;
    });
  await gate.drained();
  return seen;
}

it('spreads a burst over turns of the event loop, in order, and a gate drains only after all of it', async () => {
  expect(await order(1)).toEqual([1, 2, 'other', 3, 4, 'other', 5]);
});

it('begins all requests that busy sockets have delayed by 80 ms', async () => {
  expect(await order(80)).toEqual([1, 2, 'other', 3, 4, 5]);
});
