import { SystemTimers } from '@orrery/runtime';

/** Longer than a Lease's duration and the controllers' backoffs after a few failures. */
const timeoutMs = 120_000;

/** Repeats `check` until it resolves, and rejects with its last error at the timeout. */
export async function retried<T>(
  check: () => Promise<T>,
  now: () => number = Date.now,
  pause: () => Promise<unknown> = () => new SystemTimers().sleep(200),
): Promise<T> {
  for (const deadline = now() + timeoutMs; ; await pause()) {
    try {
      return await check();
    } catch (error) {
      if (now() > deadline) throw error;
    }
  }
}
