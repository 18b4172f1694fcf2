import { expect, it } from '@jest/globals';
import { alertInterval, ProbePace } from './probe-pace.ts';

function start() {
  let now = 0;
  const pace = new ProbePace({ monotonic: () => now });
  const isDue = pace.schedule();
  const dueWithin = (seconds: number) =>
    Array.from({ length: seconds }, () => {
      now += alertInterval;
      return isDue() ? [now / 1000] : [];
    }).flat();
  return { pace, dueWithin };
}

it('probes a quiet cluster at first, and then every five seconds', () => {
  expect(start().dueWithin(16)).toEqual([1, 5, 10, 15]);
});

it('probes every second for twenty seconds after an alert', () => {
  const { pace, dueWithin } = start();
  dueWithin(6);
  pace.alert();
  expect(dueWithin(19)).toHaveLength(19);
  expect(dueWithin(10)).toEqual([30, 35]);
});
