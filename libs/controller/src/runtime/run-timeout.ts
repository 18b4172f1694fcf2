import { formatDuration, type Milliseconds, type Timers } from '@orrery/runtime';
import { RunTimeoutError } from '../problems/problem.ts';

/** Rejects with `RunTimeoutError` where `work` takes longer, and aborts its signal: the work itself cannot be ended from outside. */
export async function withTimeout<R>(
  timers: Timers,
  timeout: Milliseconds,
  stopping: AbortSignal,
  work: (signal: AbortSignal) => Promise<R>,
): Promise<R> {
  const late = new AbortController();
  const over = Promise.withResolvers<never>();
  const timer = timers.after(timeout, () => {
    const error = new RunTimeoutError(`the run was given up after its timeout of ${formatDuration(timeout)}`);
    over.reject(error);
    late.abort(error);
  });
  const signal = AbortSignal.any([stopping, late.signal]);
  const cancel = () => timer.cancel();
  signal.addEventListener('abort', cancel);
  try {
    return await Promise.race([over.promise, work(signal)]);
  } finally {
    signal.removeEventListener('abort', cancel);
    cancel();
  }
}
