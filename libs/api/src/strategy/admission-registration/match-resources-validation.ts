import { type FieldError, notSupported, required } from '../../errors/field-error.ts';
import type { MatchResources } from '../../generated/admissionregistration-v1.ts';
import { validateGivenChoice } from '../choice-validation.ts';
import { validateLabelSelector } from '../object-meta/label-selector-validation.ts';
import { ratcheting } from '../ratcheting.ts';
import { validateNamedRule } from './rule-validation.ts';

const matchPolicies = ['Equivalent', 'Exact'];
const mutatingOperations = ['*', 'CONNECT', 'CREATE', 'UPDATE'];

/** What a policy is about, or its binding narrows it to. */
export function validateMatchResources(resources: MatchResources, path: string): FieldError[] {
  const { namespaceSelector, objectSelector, resourceRules = [], excludeResourceRules = [] } = resources;
  return [
    ...validateGivenChoice(resources.matchPolicy, matchPolicies, `${path}.matchPolicy`),
    ...(namespaceSelector
      ? validateLabelSelector(namespaceSelector, `${path}.namespaceSelector`)
      : [required(`${path}.namespaceSelector`)]),
    ...(objectSelector
      ? validateLabelSelector(objectSelector, `${path}.objectSelector`)
      : [required(`${path}.objectSelector`)]),
    ...resourceRules.flatMap((rule, i) => validateNamedRule(rule, `${path}.resourceRules[${i}]`)),
    ...excludeResourceRules.flatMap((rule, i) => validateNamedRule(rule, `${path}.excludeResourceRules[${i}]`)),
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
