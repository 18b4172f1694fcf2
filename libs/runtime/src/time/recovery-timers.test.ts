import { expect, it } from '@jest/globals';
import { recoveryTimers } from './recovery-timers.ts';
import { VirtualTime } from './virtual-time.ts';

it.each([
  ['cluster', 'real'],
  ['real', 'cluster'],
] as const)('fires once when %s time has passed before %s time, unless it is cancelled', async (first, second) => {
  const times = { cluster: new VirtualTime(), real: new VirtualTime() };
  const timers = recoveryTimers({ timers: times.cluster, real: { clock: times.real, timers: times.real } });
  const fired: string[] = [];
  timers.after(100, () => fired.push('kept'));
  timers.after(100, () => fired.push('cancelled')).cancel();
  await times[first].advance(99);
  expect(fired).toEqual([]);
  await times[first].advance(1);
  expect(fired).toEqual(['kept']);
  await times[second].advance(100);
  expect(fired).toEqual(['kept']);
});
