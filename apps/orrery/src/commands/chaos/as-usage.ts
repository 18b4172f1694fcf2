import { ChaosError } from '@orrery/chaos';
import { UsageError } from '@orrery/cluster/basics';

/** Makes a wrong description a mistake of the command line; `place` names where it stands. */
export function asUsage<T>(read: () => T, place = ''): T {
  try {
    return read();
  } catch (cause) {
    throw cause instanceof ChaosError ? new UsageError(place + cause.message, { cause }) : cause;
  }
}

export function seedOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new UsageError(`--seed must be a whole number of up to nine digits, not "${text}"`);
}
