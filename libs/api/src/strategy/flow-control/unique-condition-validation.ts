import { duplicateValue, type FieldError, required } from '../../errors/field-error.ts';
import { repeatsIn } from '../repeats.ts';

/** Each condition has a type, and no other has the same. */
export function validateUniqueConditions(
  conditions: readonly { readonly type?: string }[],
  path: string,
): FieldError[] {
  const repeats = repeatsIn(conditions, ({ type = '' }) => type);
  return conditions.flatMap(({ type = '' }, i) => [
    ...(repeats.has(i) ? [duplicateValue(`${path}[${i}].type`, type)] : []),
    ...(type === '' ? [required(`${path}[${i}].type`)] : []),
  ]);
}
