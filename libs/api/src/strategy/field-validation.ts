import { type FieldError, invalidTexts, invalidValue, required } from '../errors/field-error.ts';
import { validateNonNegative } from './object-meta/object-meta-validation.ts';

type TextErrors = (value: string) => string[];

/** A text that has to be there and to follow a format. `errors` gives the texts of what is wrong. */
export function validateRequiredFormat(value: string | undefined, errors: TextErrors, field: string): FieldError[] {
  return value ? invalidTexts(field, value, errors(value)) : [required(field)];
}

/** A text that follows a format where it is set, even if it is empty. */
export function validateGivenFormat(value: string | undefined, errors: TextErrors, field: string): FieldError[] {
  return value === undefined ? [] : invalidTexts(field, value, errors(value));
}

/** A text that follows a format unless it is left out or empty. */
export function validateOptionalFormat(value: string | undefined, errors: TextErrors, field: string): FieldError[] {
  return value ? invalidTexts(field, value, errors(value)) : [];
}

/** The errors or warnings of all items of a list. `check` gets each item with its own path. */
export function checkEach<T, Finding>(
  items: readonly T[] | null | undefined,
  path: string,
  check: (item: T, at: string, index: number) => readonly Finding[],
): Finding[] {
  return (items ?? []).flatMap((item, index) => check(item, `${path}[${index}]`, index));
}

/** A number that lies within both bounds, where it is set. */
export function validateBetween(value: number | undefined, min: number, max: number, field: string): FieldError[] {
  if (value === undefined || (value >= min && value <= max)) return [];
  return [invalidValue(field, value, `must be between ${min} and ${max}, inclusive`)];
}

/** Each named number, where it is set, is not negative. */
export function validateNonNegatives<T extends object>(
  object: T,
  names: readonly (keyof T & string)[],
  path: string,
): FieldError[] {
  return names.flatMap((name) => validateNonNegative((object[name] as number | undefined) ?? 0, `${path}.${name}`));
}
