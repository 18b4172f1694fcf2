import type { FieldError } from '../../errors/field-error.ts';
import { duplicateValue, tooMany } from '../../errors/field-error.ts';
import { isEnabled } from '../../release/current-release.ts';
import { repeatsIn } from '../repeats.ts';

/** Every item of a list, and its length. */
export function validateList<T>(
  items: readonly T[],
  countMax: number,
  path: string,
  validate: (item: T, at: string) => FieldError[],
): FieldError[] {
  const excess = items.length > countMax ? [tooMany(path, items.length, countMax)] : [];
  if (skipsItems(items.length, countMax)) return excess;
  return [...items.flatMap((item, i) => validate(item, `${path}[${i}]`)), ...excess];
}

/** The field that identifies an item, or a computed key with the name and value that errors give it. */
type SetKey<T> = (keyof T & string) | { readonly name?: string; readonly shown?: object; of(item: T): unknown };

/** The key of a set of scalars. */
export const itself = { of: (item: unknown) => item };

/** As `validateList`, and no two items have the same key. */
export function validateSet<T>(
  items: readonly T[],
  countMax: number,
  path: string,
  key: SetKey<NoInfer<T>>,
  validate: (item: T, at: string) => FieldError[],
): FieldError[] {
  const findings = validateList(items, countMax, path, validate);
  if (skipsItems(items.length, countMax)) return findings;
  const { name, shown, of } =
    typeof key === 'string' ? { name: key, shown: undefined, of: (item: T) => item[key] ?? '' } : key;
  const keys = items.map((item) => of(item));
  const suffix = name === undefined || isEnabled('deviceErrorsAreDeclarative') ? '' : `.${name}`;
  const repeats = [...repeatsIn(keys, (one) => JSON.stringify(one))];
  return [...findings, ...repeats.map((i) => duplicateValue(`${path}[${i}]${suffix}`, shown ?? keys[i]))];
}

/** The keys and values of a map. Paths abbreviate keys longer than `keyLengthMax`. */
export function validateEntries<T>(
  map: Readonly<Record<string, T>>,
  keyLengthMax: number,
  path: string,
  validateKey: (key: string, at: string) => FieldError[],
  validate: (value: T, at: string) => FieldError[] = () => [],
): FieldError[] {
  const half = (keyLengthMax - '...'.length) / 2;
  return Object.entries(map).flatMap(([key, value]) => {
    const shown =
      key.length > keyLengthMax ? `${key.slice(0, Math.ceil(half))}...${key.slice(-Math.floor(half))}` : key;
    const at = `${path}[${shown}]`;
    return [...validateKey(key, isEnabled('deviceKeyErrorsNameTheMap') ? path : at), ...validate(value, at)];
  });
}

/** Older versions report the items of an overlong list too. The factor bounds that work. */
function skipsItems(count: number, countMax: number): boolean {
  return count > countMax * (isEnabled('deviceErrorsAreDeclarative') ? 1 : 16);
}
