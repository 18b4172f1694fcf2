import {
  type ApiObject,
  type QuotaEvaluator,
  type ResourceQuota,
  type ScopedResourceSelectorRequirement,
  scopesOf,
} from '@orrery/api';
import type { LimitedResource } from './resource-quota-configuration.ts';

/** Names of what the object uses though it is limited and no quota covers it. Sorted. `covering`: the quotas that count the object. */
export function uncoveredResources(
  limited: readonly LimitedResource[],
  type: { readonly group: string; readonly resource: string },
  evaluator: QuotaEvaluator,
  object: ApiObject,
  covering: readonly ResourceQuota[],
  now: number,
): string[] {
  const parts = limited
    .filter(({ apiGroup = '', resource }) => apiGroup === type.group && resource === type.resource)
    .flatMap(({ matchContains = [] }) => matchContains);
  if (parts.length === 0) return [];
  const covered = new Set(
    covering.flatMap(({ status }) => evaluator.matchingResources(Object.keys(status?.hard ?? {}))),
  );
  return [...evaluator.usage(object, now)]
    .filter(([name, amount]) => amount.sign() > 0 && parts.some((part) => name.includes(part)) && !covered.has(name))
    .map(([name]) => name)
    .sort();
}

/** Limited scopes that the object is in though no quota of that scope takes it. */
export function uncoveredScopes(
  limited: readonly LimitedResource[],
  evaluator: QuotaEvaluator,
  object: ApiObject,
  quotas: readonly ResourceQuota[],
): ScopedResourceSelectorRequirement[] {
  const holds = (requirement: ScopedResourceSelectorRequirement) => evaluator.matchesScope(requirement, object);
  const matched = limited.flatMap(({ matchScopes = [] }) => matchScopes).filter(holds);
  if (matched.length === 0) return [];
  const covered = new Set(
    quotas
      .flatMap(scopesOf)
      .filter(holds)
      .map(({ scopeName }) => scopeName),
  );
  return matched.filter(({ scopeName }) => !covered.has(scopeName));
}

/** As Go prints them: `[{PriorityClass In [high]}]`. */
export function scopesText(scopes: readonly ScopedResourceSelectorRequirement[]): string {
  const texts = scopes.map(
    ({ scopeName, operator, values = [] }) => `{${scopeName} ${operator} [${values.join(' ')}]}`,
  );
  return `[${texts.join(' ')}]`;
}
