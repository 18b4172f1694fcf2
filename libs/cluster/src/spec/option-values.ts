import { UsageError } from '../cluster-plan/usage-error.ts';

export function listed(value: string): string[] {
  return value.split(',').filter((item) => item !== '');
}

/** `label` names the flag or the field, here and below. Throws `UsageError`. */
export function choiceOf<T extends string>(label: string, value: string, allowed: readonly T[]): T {
  const found = allowed.find((candidate) => candidate === value);
  if (found === undefined) throw new UsageError(`${label} must be ${allowed.join(' or ')}, not "${value}"`);
  return found;
}

/** Throws `UsageError`. */
export function numberOf(label: string, value: string, min: number, max: number): number {
  const number = Number(value);
  if (!/^\d+$/.test(value) || number < min || number > max) {
    throw new UsageError(`${label} must be a whole number from ${min} to ${max}, not "${value}"`);
  }
  return number;
}
