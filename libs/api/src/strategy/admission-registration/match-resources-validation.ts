import { type FieldError, notSupported, required } from '../../errors/field-error.ts';
import type { MatchResources } from '../../generated/admissionregistration-v1.ts';
import { validateGivenChoice } from '../choice-validation.ts';
import { checkEach } from '../field-validation.ts';
import { validateLabelSelector } from '../object-meta/label-selector-validation.ts';
import { ratcheting } from '../ratcheting.ts';
import { validateNamedRule } from './rule-validation.ts';

const matchPolicies = ['Equivalent', 'Exact'];
const mutatingOperations = ['*', 'CONNECT', 'CREATE', 'UPDATE'];

/** What a policy is about, or its binding narrows it to. */
export function validateMatchResources(resources: MatchResources, path: string): FieldError[] {
  const { resourceRules, excludeResourceRules } = resources;
  return [
    ...validateGivenChoice(resources.matchPolicy, matchPolicies, `${path}.matchPolicy`),
    ...(['namespaceSelector', 'objectSelector'] as const).flatMap((name) =>
      resources[name] ? validateLabelSelector(resources[name], `${path}.${name}`) : [required(`${path}.${name}`)],
    ),
    ...checkEach(resourceRules, `${path}.resourceRules`, validateNamedRule),
    ...checkEach(excludeResourceRules, `${path}.excludeResourceRules`, validateNamedRule),
  ];
}

/** A deletion has no object to change. */
export function validateMutatingOperations(resources: MatchResources | undefined, path: string): FieldError[] {
  return ratcheting(
    (resources?.resourceRules ?? [])
      .flatMap(({ operations }) => operations ?? [])
      .filter((operation) => !mutatingOperations.includes(operation))
      .map((operation) => notSupported(`${path}.resourceRules.operations`, operation, mutatingOperations)),
  );
}
