import { type FieldError, required } from '../../errors/field-error.ts';
import type { ControllerRevision } from '../../generated/kinds.ts';
import { isRecord } from '../../schema/json-object.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateImmutable, validateNonNegative } from '../object-meta/object-meta-validation.ts';

export const controllerRevisionRules: KindRules<ControllerRevision> = {
  validate: ({ data, revision }, old) => [
    ...validateNonNegative(revision ?? 0, 'revision'),
    ...(old ? [] : validateData(data)),
  ],
  validateUpdate: ({ data }, old) => validateImmutable(data, old.data, 'data'),
};

function validateData(data: unknown): FieldError[] {
  if (data === undefined || data === null) return [required('data', 'data is mandatory')];
  return isRecord(data) ? [] : [required('data', 'data must be a valid JSON object')];
}
