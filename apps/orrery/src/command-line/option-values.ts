import { choiceOf, numberOf } from '@orrery/cluster/basics';

export { listed } from '@orrery/cluster/basics';

export function oneOf<T extends string>(option: string, value: string, allowed: readonly T[]): T {
  return choiceOf(`--${option}`, value, allowed);
}

export function wholeNumber(option: string, value: string, min: number, max: number): number {
  return numberOf(`--${option}`, value, min, max);
}
