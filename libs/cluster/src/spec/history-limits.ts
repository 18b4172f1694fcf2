import { parseDurationWithDays } from '@orrery/runtime';
import { UsageError } from '../cluster-plan/usage-error.ts';

const unitBytes: Readonly<Record<string, number>> = { '': 1, M: 1e6, G: 1e9, Mi: 2 ** 20, Gi: 2 ** 30 };
const bytesMin = 1e6;
const ageMinMs = 60_000;
const turnOff = '--without recorder turns history off';

/** Throws `UsageError`. */
export function historyBytes(size: string, label = '--history-size'): number {
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)([MG]i?)?$/.exec(size) ?? [];
  const bytes = Math.round(Number(number) * (unitBytes[unit] ?? 1));
  if (Number.isSafeInteger(bytes) && bytes >= bytesMin) return bytes;
  throw new UsageError(`${label} must be at least 1M, such as 512Mi or 2Gi, not "${size}"; ${turnOff}`);
}

/** Throws `UsageError`. */
export function historyAgeMs(age: string, label = '--history-age'): number {
  const ageMs = Math.round(parseDurationWithDays(age) ?? 0);
  if (Number.isSafeInteger(ageMs) && ageMs >= ageMinMs) return ageMs;
  throw new UsageError(`${label} must be at least 1m, such as 30m or 168h, not "${age}"; ${turnOff}`);
}
