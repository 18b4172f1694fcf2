import { UsageError } from '@orrery/cluster/basics';
import type { Flags } from './command.ts';

const unitMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000 };
const timeoutMsMax = 24 * 3_600_000;

/** For a command that waits. */
export function timeoutFlag(byDefault: string) {
  return {
    timeout: { value: 'DURATION', default: byDefault, about: 'how long to wait, such as 90s or 10m' },
  } satisfies Flags;
}

/** In milliseconds. Not by `parseDuration`, whose library `orrery status` would have to load. */
export function timeoutOf({ timeout }: { readonly timeout: string }): number {
  const [, amount, unit = ''] = /^(\d+)([smh])$/.exec(timeout) ?? [];
  const timeoutMs = Number(amount) * (unitMs[unit] ?? 0);
  if (timeoutMs > 0 && timeoutMs <= timeoutMsMax) return timeoutMs;
  throw new UsageError(`--timeout must be a duration from 1s to 24h, such as 90s or 10m, not "${timeout}"`);
}
