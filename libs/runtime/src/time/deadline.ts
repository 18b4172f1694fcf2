import type { Milliseconds } from './clock.ts';
import type { Timers } from './timers.ts';

/** Work did not finish in time. The message is Go's, which users search for. */
export class DeadlineExceededError extends Error {
  override readonly name = 'DeadlineExceededError';

  constructor(options?: ErrorOptions) {
    super('context deadline exceeded', options);
  }
}

/** Runs `work` with a signal that aborts after `timeoutMs`, or with `canceled`. Work that fails after its deadline rejects with `DeadlineExceededError`. */
export async function withDeadline<T>(
  timers: Timers,
  timeoutMs: Milliseconds,
  work: (signal: AbortSignal) => Promise<T>,
  canceled?: AbortSignal,
): Promise<T> {
  const deadline = new AbortController();
  const timer = timers.after(timeoutMs, () => deadline.abort(new DeadlineExceededError()));
  try {
    return await work(canceled === undefined ? deadline.signal : AbortSignal.any([deadline.signal, canceled]));
  } catch (cause) {
    throw deadline.signal.aborted ? new DeadlineExceededError({ cause }) : cause;
  } finally {
    timer.cancel();
  }
}

/** Rejects with the reason of `signal` when that aborts first. `work` runs on. */
export function unlessAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal?.reason);
    if (signal?.aborted) abort();
    signal?.addEventListener('abort', abort);
    work.then(resolve, reject).finally(() => signal?.removeEventListener('abort', abort));
  });
}
