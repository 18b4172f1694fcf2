import { type FieldError, invalidValue } from '../../errors/field-error.ts';
import type { PodDisruptionBudget } from '../../generated/kinds.ts';
import { pathSegmentErrors } from '../../selectors/label-format.ts';
import { validateGivenChoice } from '../choice-validation.ts';
import { validateConditions } from '../condition/condition-validation.ts';
import { validateNonNegatives } from '../field-validation.ts';
import { internalValue } from '../internal-value/internal-value.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateLabelSelector } from '../object-meta/label-selector-validation.ts';
import { validateAtMostWhole, validateIntOrPercent } from '../workload/int-or-percent.ts';

const evictionPolicies = ['AlwaysAllow', 'IfHealthyBudget'];

export const podDisruptionBudgetRules: KindRules<PodDisruptionBudget> = {
  nameErrors: pathSegmentErrors,
  countsGenerations: true,
  allowsUnconditionalUpdate: false,
  validate: ({ spec }) => {
    const { minAvailable, maxUnavailable } = spec;
    const both = minAvailable !== undefined && maxUnavailable !== undefined;
    return [
      ...(both
        ? [
            invalidValue(
              'spec',
              internalValue('policy.v1.PodDisruptionBudgetSpec', spec),
              'minAvailable and maxUnavailable cannot be both set',
            ),
          ]
        : []),
      ...validateBound(minAvailable, 'spec.minAvailable'),
      ...validateBound(maxUnavailable, 'spec.maxUnavailable'),
      ...validateLabelSelector(spec.selector, 'spec.selector'),
      ...validateGivenChoice(spec.unhealthyPodEvictionPolicy, evictionPolicies, 'spec.unhealthyPodEvictionPolicy'),
    ];
  },
  validateStatusUpdate: ({ status }) => [
    ...validateConditions(status.conditions ?? [], 'status.conditions'),
    ...validateNonNegatives(
      status,
      ['disruptionsAllowed', 'currentHealthy', 'desiredHealthy', 'expectedPods'],
      'status',
    ),
  ],
};

function validateBound(value: number | string | undefined, field: string): FieldError[] {
  if (value === undefined) return [];
  return [...validateIntOrPercent(value, field), ...validateAtMostWhole(value, field)];
}
