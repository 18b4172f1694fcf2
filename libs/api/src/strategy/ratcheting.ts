import { type FieldError, fieldErrorBody } from '../errors/field-error.ts';

/** Marks the errors of a rule that not every release has, so that objects stay updatable after an upgrade. */
export function ratcheting(errors: readonly FieldError[]): FieldError[] {
  return errors.map((error) => ({ ...error, ratchets: true }));
}

/** Drops the ratcheting errors that the old object has too, at whichever index of a list. */
export function withoutRatcheted(errors: FieldError[], errorsOfOld: () => readonly FieldError[]): FieldError[] {
  if (!errors.some(({ ratchets }) => ratchets)) return errors;
  const tolerated = new Set(errorsOfOld().map(keyOf));
  return errors.filter((error) => !error.ratchets || !tolerated.has(keyOf(error)));
}

function keyOf(error: FieldError): string {
  return `${error.field.replace(/\[\d+\]/g, '')}: ${fieldErrorBody(error)}`;
}
