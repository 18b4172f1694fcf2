import type { Milliseconds } from '../time/clock.ts';

/** The delay in a `Retry-After` header: a number of seconds, or a date by the real clock. */
export function retryAfterDelay(header = ''): Milliseconds | undefined {
  return (/^\d+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - Date.now()) || undefined;
}
