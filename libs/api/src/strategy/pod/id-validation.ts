import { type FieldError, invalidValue } from '../../errors/field-error.ts';

const idMax = 2 ** 31 - 1;

/** A user or group ID. */
export function validateId(id: number | undefined, field: string): FieldError[] {
  if (id === undefined || (id >= 0 && id <= idMax)) return [];
  return [invalidValue(field, id, `must be between 0 and ${idMax}, inclusive`)];
}
