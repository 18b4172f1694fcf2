import { UsageError } from '@orrery/cluster/basics';

export function listed(value: string): string[] {
  return value.split(',').filter((item) => item !== '');
}

export function oneOf<T extends string>(option: string, value: string, allowed: readonly T[]): T {
  const found = allowed.find((candidate) => candidate === value);
  if (found === undefined) throw new UsageError(`--${option} must be ${allowed.join(' or ')}, not "${value}"`);
  return found;
}

export function wholeNumber(option: string, value: string, min: number, max: number): number {
  const number = Number(value);
  if (!/^\d+$/.test(value) || number < min || number > max) {
    throw new UsageError(`--${option} must be a whole number from ${min} to ${max}, not "${value}"`);
  }
  return number;
}
