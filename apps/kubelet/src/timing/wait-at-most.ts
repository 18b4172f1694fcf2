import { type Milliseconds, sleepOrStop, type Timers } from '@orrery/runtime';

/** Resolves when the work is done, the time is over or the signal aborts. The work goes on. */
export async function waitAtMost(
  timers: Timers,
  time: Milliseconds,
  work: Promise<unknown>,
  signal: AbortSignal,
): Promise<void> {
  const done = new AbortController();
  await Promise.race([work, sleepOrStop(timers, time, AbortSignal.any([signal, done.signal]))]).finally(() =>
    done.abort(),
  );
}
