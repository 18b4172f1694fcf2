import type { Timers } from '@orrery/runtime';
import { askAdmin } from './admin-socket.driver.ts';

export const pausedClockNotice = "the cluster's clock is paused; orrery time resume lets it run";
const timeoutMs = 5_000;
/** For requests that a launcher responds to at once, unless it is frozen. */
export const responseTimeoutMs = 15_000;

/** A command has given up waiting. */
export class WaitTimeoutError extends Error {
  override readonly name = 'WaitTimeoutError';
  constructor(
    awaited: string,
    timeoutMs: number,
    readonly obstacles: readonly string[],
  ) {
    super([`timed out after ${timeoutMs / 1000} s waiting for ${awaited}`, ...obstacles].join('\n  '));
  }
}

/** The error for a wait that has reached its deadline, with what the launcher says is not ready. */
export async function timedOut(awaited: string, timeoutMs: number, adminSocket: string): Promise<WaitTimeoutError> {
  const [isPaused, parts] = [isClockPaused(adminSocket), awaitedParts(adminSocket)];
  const obstacles = await askAdmin(adminSocket, ['obstacles'], responseTimeoutMs).catch((error: Error) => [
    `the launcher: ${error.message}`,
  ]);
  obstacles.push(...(await parts));
  if (await isPaused) obstacles.push(pausedClockNotice);
  return new WaitTimeoutError(awaited, timeoutMs, obstacles);
}

/** A line for each part that the launcher is starting or stopping. Empty also where it does not respond, or is of release 0.5.0. */
export function awaitedParts(adminSocket: string): Promise<string[]> {
  return askAdmin(adminSocket, ['awaited-parts'], timeoutMs).catch(() => []);
}

/** Rejects with a `WaitTimeoutError` at the deadline. `work` is not cancelled: the command exits with that error. */
export async function within<T>(work: Promise<T>, awaited: string, timeoutMs: number, timers: Timers): Promise<T> {
  const late = Promise.withResolvers<never>();
  const timer = timers.after(timeoutMs, () => late.reject(new WaitTimeoutError(awaited, timeoutMs, [])));
  try {
    return await Promise.race([work, late.promise]);
  } finally {
    timer.cancel();
  }
}

/** False also where the launcher does not respond, or is of a release that does not know the request. */
export function isClockPaused(adminSocket: string): Promise<boolean> {
  return askAdmin(adminSocket, ['paused'], timeoutMs).catch(() => false);
}
