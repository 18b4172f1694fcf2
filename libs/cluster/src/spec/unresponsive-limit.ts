import { type Milliseconds, parseDurationWithDays } from '@orrery/runtime';
import { UsageError } from '../cluster-plan/usage-error.ts';

const limitMin: Milliseconds = 5_000;
const limitMax: Milliseconds = 24 * 3_600_000;

/** Of the field `restartUnresponsive`; `undefined`: it is off. Throws `UsageError`. */
export function unresponsiveLimit(value = 'off', label = '--restart-unresponsive'): Milliseconds | undefined {
  if (value === 'off') return undefined;
  const limit = Math.round(parseDurationWithDays(value) ?? 0);
  if (limit >= limitMin && limit <= limitMax) return limit;
  throw new UsageError(`${label} must be off, or a time from 5s to 24h, such as 30s, not "${value}"`);
}
