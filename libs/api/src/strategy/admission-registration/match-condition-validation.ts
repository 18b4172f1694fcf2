import { duplicateValue, type FieldError, required, tooMany } from '../../errors/field-error.ts';
import type { MatchCondition } from '../../generated/admissionregistration-v1.ts';
import { qualifiedNameErrors } from '../../selectors/label-format.ts';
import { checkEach, validateRequiredFormat } from '../field-validation.ts';
import { repeatsIn } from '../repeats.ts';

const conditionCountMax = 64;

/** The shape of conditions; whether their expressions compile is judged where CEL is known. */
export function validateMatchConditions(conditions: readonly MatchCondition[], path: string): FieldError[] {
  const names = conditions.map(({ name = '' }) => name);
  const repeats = repeatsIn(names);
  return [
    ...(conditions.length > conditionCountMax ? [tooMany(path, conditions.length, conditionCountMax)] : []),
    ...checkEach(conditions, path, ({ expression = '', name = '' }, at, i) => [
      ...(expression.trim() === '' ? [required(`${at}.expression`)] : []),
      ...validateRequiredFormat(name, qualifiedNameErrors, `${at}.name`),
      ...(name !== '' && repeats.has(i) ? [duplicateValue(`${at}.name`, name)] : []),
    ]),
  ];
}
