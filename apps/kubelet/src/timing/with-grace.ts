import type { Milliseconds, Timer, Timers } from '@orrery/runtime';

/** Does work with a signal that aborts `grace` after the given one, so that what is about to end by itself may. */
export async function withGrace<T>(
  timers: Timers,
  grace: Milliseconds,
  signal: AbortSignal,
  work: (later: AbortSignal) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const later = new AbortController();
  let timer: Timer | undefined;
  const begin = (): void => {
    timer = timers.after(grace, () => later.abort(signal.reason));
  };
  signal.addEventListener('abort', begin, { once: true });
  try {
    return await work(later.signal);
  } finally {
    signal.removeEventListener('abort', begin);
    timer?.cancel();
  }
}
