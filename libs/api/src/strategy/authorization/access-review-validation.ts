import { type FieldError, invalidValue, required } from '../../errors/field-error.ts';
import { findingsOfEach } from '../../errors/findings.ts';
import type { SelfSubjectAccessReviewSpec, SubjectAccessReviewSpec } from '../../generated/authorization-v1.ts';
import type { LabelSelectorRequirement } from '../../generated/kinds.ts';
import type { ApiObject } from '../../resource/resource-type.ts';
import { internalValue } from '../internal-value/internal-value.ts';
import { validateLabelRequirement, validateSetOperator } from '../object-meta/label-selector-validation.ts';

/** A question whether somebody may do something. It is never stored, so it has no name. */
export interface AccessReview extends ApiObject {
  readonly kind: 'SelfSubjectAccessReview' | 'SubjectAccessReview' | 'LocalSubjectAccessReview';
  readonly spec?: SubjectAccessReviewSpec;
}

/** By upstream's rules for each of the three kinds. A local review carries the namespace of its request. */
export function validateAccessReview({ kind, metadata, spec = {} }: AccessReview): FieldError[] {
  const isLocal = kind === 'LocalSubjectAccessReview';
  return [
    ...validateAttributes(spec),
    ...(kind === 'SelfSubjectAccessReview' ? [] : validateSubject(spec)),
    ...validateSelector(spec, 'fieldSelector', validateFieldRequirement),
    ...validateSelector(spec, 'labelSelector', validateLabelRequirement),
    ...validateEmpty(metadata, isLocal),
    ...(isLocal ? validateLocal(spec, metadata.namespace ?? '') : []),
  ];
}

function validateAttributes({ resourceAttributes, nonResourceAttributes }: SelfSubjectAccessReviewSpec): FieldError[] {
  if (resourceAttributes && nonResourceAttributes)
    return [nonResourceError(nonResourceAttributes, 'cannot be specified in combination with resourceAttributes')];
  if (resourceAttributes || nonResourceAttributes) return [];
  const detail = 'exactly one of nonResourceAttributes or resourceAttributes must be specified';
  return [invalidValue('spec.resourceAttributes', null, detail)];
}

function validateSubject({ user = '', groups = [] }: SubjectAccessReviewSpec): FieldError[] {
  if (user !== '' || groups.length > 0) return [];
  return [invalidValue('spec.user', user, 'at least one of user or group must be specified')];
}

/** Unknown operators pass: they may come from a newer client. */
function validateSelector(
  { resourceAttributes }: SubjectAccessReviewSpec,
  name: 'fieldSelector' | 'labelSelector',
  validateRequirement: typeof validateLabelRequirement,
): FieldError[] {
  const selector = resourceAttributes?.[name];
  if (!selector) return [];
  const { rawSelector, requirements = [] } = selector;
  const path = `spec.resourceAttributes.${name}`;
  if (requirements.length === 0)
    return rawSelector
      ? []
      : [required(`${path}.requirements`, `when ${path} is specified, requirements or rawSelector is required`)];
  return [
    ...(rawSelector
      ? [invalidValue(`${path}.rawSelector`, rawSelector, 'may not specified at the same time as requirements')]
      : []),
    ...findingsOfEach(requirements, (one, i) =>
      validateRequirement(one, `${path}.requirements[${i}]`).filter(({ field }) => !field.endsWith('.operator')),
    ),
  ];
}

function validateFieldRequirement(
  { key, operator, values = [] }: LabelSelectorRequirement,
  path: string,
): FieldError[] {
  return [
    ...(key ? [] : [required(`${path}.key`, 'must be specified')]),
    ...validateSetOperator(operator, values, path),
  ];
}

function validateEmpty(metadata: ApiObject['metadata'], isLocal: boolean): FieldError[] {
  const { managedFields, namespace, ...rest } = metadata;
  const told = Object.values(isLocal ? rest : { ...rest, namespace });
  if (told.every((value) => value === undefined || value === null || value === '')) return [];
  return [
    invalidValue(
      'metadata',
      internalValue('meta.v1.ObjectMeta', metadata),
      isLocal ? 'must be empty except for namespace' : 'must be empty',
    ),
  ];
}

function validateLocal(spec: SubjectAccessReviewSpec, namespace: string): FieldError[] {
  const { resourceAttributes, nonResourceAttributes } = spec;
  const findings: FieldError[] = [];
  const asked = resourceAttributes?.namespace ?? '';
  if (resourceAttributes && asked !== namespace) {
    findings.push(invalidValue('spec.resourceAttributes.namespace', asked, 'must match metadata.namespace'));
  }
  if (nonResourceAttributes)
    findings.push(nonResourceError(nonResourceAttributes, 'disallowed on this kind of request'));
  return findings;
}

function nonResourceError(attributes: object, detail: string): FieldError {
  const shown = internalValue('authorization.v1.NonResourceAttributes', attributes);
  return invalidValue('spec.nonResourceAttributes', shown, detail);
}
