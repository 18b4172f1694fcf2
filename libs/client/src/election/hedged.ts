import type { Milliseconds, Timers } from '@orrery/runtime';

/** Sends a request once more if it has no result after `delay`. Resolves with the first success, and rejects with the first request's error if there is none. */
export async function hedged<R>(timers: Timers, delay: Milliseconds, send: () => Promise<R>): Promise<R> {
  const late = Promise.withResolvers<void>();
  const timer = timers.after(delay, late.resolve);
  const first = send();
  await Promise.race([first, late.promise]).finally(() => timer.cancel());
  return Promise.any([first, late.promise.then(send)]).catch(() => first);
}
