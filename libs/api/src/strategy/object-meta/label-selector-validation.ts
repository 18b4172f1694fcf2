import { type FieldError, forbiddenField, invalidTexts, invalidValue, required } from '../../errors/field-error.ts';
import { findingsOfEach } from '../../errors/findings.ts';
import type { LabelSelector, LabelSelectorRequirement } from '../../generated/kinds.ts';
import { labelValueErrors, qualifiedNameErrors } from '../../selectors/label-format.ts';
import { validateLabels } from './object-meta-validation.ts';

/** A selector in an object's spec. */
export function validateLabelSelector(selector: LabelSelector | undefined, path: string): FieldError[] {
  if (!selector) return [];
  return [
    ...validateLabels(selector.matchLabels, `${path}.matchLabels`),
    ...findingsOfEach(selector.matchExpressions ?? [], (one, i) =>
      validateLabelRequirement(one, `${path}.matchExpressions[${i}]`),
    ),
  ];
}

export function validateLabelRequirement(
  { key = '', operator, values = [] }: LabelSelectorRequirement,
  path: string,
): FieldError[] {
  return [
    ...validateSetOperator(operator, values, path),
    ...invalidTexts(`${path}.key`, key, qualifiedNameErrors(key)),
    ...findingsOfEach(values, (value, i) => invalidTexts(`${path}.values[${i}]`, value, labelValueErrors(value))),
  ];
}

/** The operators that label selectors and node selectors share: some need values, some take none. */
export function validateSetOperator(operator: string, values: readonly string[], path: string): FieldError[] {
  switch (operator) {
    case 'In':
    case 'NotIn':
      if (values.length > 0) return [];
      return [required(`${path}.values`, "must be specified when `operator` is 'In' or 'NotIn'")];
    case 'Exists':
    case 'DoesNotExist':
      if (values.length === 0) return [];
      return [forbiddenField(`${path}.values`, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")];
    default:
      return [invalidValue(`${path}.operator`, operator ?? '', 'not a valid selector operator')];
  }
}

export function isEmptySelector(selector: LabelSelector): boolean {
  return Object.keys(selector.matchLabels ?? {}).length === 0 && (selector.matchExpressions ?? []).length === 0;
}
