import type { Host } from '../host.ts';
import type { Milliseconds } from './clock.ts';
import { sleepUsing } from './sleep.ts';
import type { Timer, Timers } from './timers.ts';

/**
 * For the timeouts and backoffs with which a client gets over an outage of the API. `after` and `sleep` expire by the cluster's clock or in real time,
 * whichever is first: an advance hurries them, and a pause does not hold them up.
 */
export function recoveryTimers({ timers, real }: Pick<Host, 'timers' | 'real'>): Timers {
  if (real === undefined) return timers;
  const after = (delay: Milliseconds, callback: () => void): Timer => {
    const cancel = (): void => {
      for (const timer of both) timer.cancel();
    };
    const fire = (): void => {
      cancel();
      callback();
    };
    const both = [timers.after(delay, fire), real.timers.after(delay, fire)];
    return { cancel };
  };
  return {
    after,
    sleep: (delay, signal) => sleepUsing(after, delay, signal),
    soon: timers.soon.bind(timers),
    every: timers.every.bind(timers),
    ...(timers.hold && { hold: timers.hold.bind(timers) }),
    ...(timers.preventSkips && { preventSkips: timers.preventSkips.bind(timers) }),
  };
}
