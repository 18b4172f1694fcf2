import { choiceOf, numberOf, UsageError } from '@orrery/cluster/basics';
import { parseDurationWithDays } from '@orrery/runtime';
import type { Flags } from './command.ts';

export { listed } from '@orrery/cluster/basics';

const timeoutMsMax = 24 * 3_600_000;

export function oneOf<T extends string>(option: string, value: string, allowed: readonly T[]): T {
  return choiceOf(`--${option}`, value, allowed);
}

export function wholeNumber(option: string, value: string, min: number, max: number): number {
  return numberOf(`--${option}`, value, min, max);
}

/** For a command that waits. */
export function timeoutFlag(byDefault: string) {
  return {
    timeout: { value: 'DURATION', default: byDefault, about: 'how long to wait, such as 90s or 10m' },
  } satisfies Flags;
}

/** In milliseconds. */
export function timeoutOf({ timeout }: { readonly timeout: string }): number {
  const timeoutMs = Math.round(parseDurationWithDays(timeout) ?? 0);
  if (timeoutMs >= 1_000 && timeoutMs <= timeoutMsMax) return timeoutMs;
  throw new UsageError(`--timeout must be a duration from 1s to 24h, such as 90s or 10m, not "${timeout}"`);
}
