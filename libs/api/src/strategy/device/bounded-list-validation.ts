import { duplicateValue, type FieldError, tooMany } from '../../errors/field-error.ts';
import { repeatsIn } from '../repeats.ts';

/** Every item of a list that is not too long; of one that is, only that is said. */
export function validateList<T>(
  items: readonly T[],
  countMax: number,
  path: string,
  validate: (item: T, at: string) => FieldError[],
): FieldError[] {
  if (items.length > countMax) return [tooMany(path, items.length, countMax)];
  return items.flatMap((item, i) => validate(item, `${path}[${i}]`));
}

/** As `validateList`, and no two items have the same key. */
export function validateSet<T>(
  items: readonly T[],
  countMax: number,
  path: string,
  keyOf: (item: T) => unknown,
  validate: (item: T, at: string) => FieldError[],
): FieldError[] {
  const findings = validateList(items, countMax, path, validate);
  if (items.length > countMax) return findings;
  const keys = items.map(keyOf);
  const repeated = [...repeatsIn(keys, (key) => JSON.stringify(key))].map((i) =>
    duplicateValue(`${path}[${i}]`, keys[i]),
  );
  return [...findings, ...repeated];
}
