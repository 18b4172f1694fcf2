import { type FieldError, invalidValue, required } from '../../errors/field-error.ts';
import type { ResourceQuota, ResourceQuotaSpec } from '../../generated/kinds.ts';
import { Quantity } from '../../quantity/quantity.ts';
import { isEnabled } from '../../release/current-release.ts';
import { asSent } from '../../schema/sent-empty.ts';
import { internalValue } from '../internal-value/internal-value.ts';
import type { KindRules } from '../kind-rules.ts';
import { immutableText } from '../object-meta/object-meta-validation.ts';
import { ratcheting } from '../ratcheting.ts';
import {
  type Amounts,
  validateAmount,
  validateQuotaResourceName,
} from '../resource-amounts/resource-amounts-validation.ts';
import { isQuotaResource } from '../resource-amounts/resource-names.ts';

/** Scopes that say which pods or claims count, and whether they are a question of yes or no. */
const scopes: Readonly<Record<string, 'exists' | 'values'>> = {
  Terminating: 'exists',
  NotTerminating: 'exists',
  BestEffort: 'exists',
  NotBestEffort: 'exists',
  CrossNamespacePodAffinity: 'exists',
  PriorityClass: 'values',
  VolumeAttributesClass: 'values',
};
const conflictingScopes = [
  ['BestEffort', 'NotBestEffort'],
  ['Terminating', 'NotTerminating'],
] as const;
const podComputeResources: ReadonlySet<string> = new Set([
  'cpu',
  'memory',
  'limits.cpu',
  'limits.memory',
  'requests.cpu',
  'requests.memory',
]);
const existsOnlyText =
  "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";
const unfitText = 'unsupported scope applied to resource';

export const resourceQuotaRules: KindRules<ResourceQuota> = {
  validate: ({ spec, status }) => [
    ...validateAmounts(spec.hard, 'spec.hard'),
    ...ratcheting([...validateScopes(spec), ...validateScopeSelector(spec)]),
    ...validateStatus(status),
  ],
  validateUpdate: ({ spec }, { spec: old }) => {
    const sorted = (list: readonly string[] = []) => JSON.stringify([...new Set(list)].sort());
    if (sorted(spec.scopes) === sorted(old.scopes)) return [];
    return [invalidValue('spec.scopes', asSent(spec).scopes ?? null, immutableText)];
  },
  validateStatusUpdate: ({ metadata, status }) => [
    ...(metadata.resourceVersion ? [] : [required('resourceVersion')]),
    ...validateStatus(status),
  ],
  warnings: ({ spec }, old) =>
    old || !isEnabled('quotasWarnOfRequestsAboveLimits') ? [] : warningsOfRequests(spec.hard),
};

/** Requests that no pod could use up, since its limits would be too high. */
function warningsOfRequests(hard: Amounts = {}): string[] {
  return ['cpu', 'memory', 'storage', 'ephemeral-storage'].flatMap((name) => {
    const bare = name === 'cpu' || name === 'memory' ? [name] : [];
    const request = [`requests.${name}`, ...bare].find((key) => hard[key] !== undefined);
    const limit = `limits.${name}`;
    if (request === undefined || hard[limit] === undefined) return [];
    const [asked, allowed] = [Quantity.tryParse(hard[request] ?? ''), Quantity.tryParse(hard[limit])];
    if (!asked || !allowed || asked.compare(allowed) <= 0) return [];
    return [`ResourceQuota ${request} (${asked}) should be less than ${limit} (${allowed})`];
  });
}

function validateStatus(status: ResourceQuota['status'] | undefined): FieldError[] {
  return [...validateAmounts(status?.hard, 'status.hard'), ...validateAmounts(status?.used, 'status.used')];
}

function validateAmounts(amounts: Amounts = {}, path: string): FieldError[] {
  return Object.entries(amounts).flatMap(([name, text]) => [
    ...validateQuotaResourceName(name, `${path}[${name}]`),
    ...validateAmount(name, text, `${path}[${name}]`),
  ]);
}

function validateScopes({ scopes: given = [], hard }: ResourceQuotaSpec): FieldError[] {
  const field = 'spec.scopes';
  const unfit = unfitOnce(hard);
  const findings = given.flatMap((scope) => [
    ...(scope in scopes ? [] : [invalidValue(field, given, 'unsupported scope')]),
    ...unfit(scope).map(() => invalidValue(field, given, unfitText)),
  ]);
  return [...findings, ...conflicts(given).map(() => invalidValue(field, given, 'conflicting scopes'))];
}

function validateScopeSelector({ scopeSelector, scopes: given, hard }: ResourceQuotaSpec): FieldError[] {
  if (!scopeSelector) return [];
  const field = 'spec.scopeSelector.matchExpressions';
  const requirements = scopeSelector.matchExpressions ?? [];
  const unfit = unfitOnce(hard);
  const findings = requirements.flatMap(({ scopeName, operator, values = [] }) => [
    ...(scopeName in scopes ? [] : [invalidValue(`${field}.scopeName`, scopeName, 'unsupported scope')]),
    ...unfit(scopeName).map(() =>
      invalidValue(field, internalValue('core.v1.ScopeSelector', scopeSelector), unfitText),
    ),
    ...(scopes[scopeName] === 'exists' && operator !== 'Exists'
      ? [invalidValue(`${field}.operator`, operator, existsOnlyText)]
      : []),
    ...validateOperator(operator, values, field),
  ]);
  const names = requirements.map(({ scopeName }) => scopeName);
  return [
    ...findings,
    ...conflicts(names).map(() => invalidValue('spec.scopeSelector.matchExpressions', given, 'conflicting scopes')),
  ];
}

function validateOperator(operator: string, values: readonly string[], path: string): FieldError[] {
  switch (operator) {
    case 'In':
    case 'NotIn': {
      const text = "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
      return values.length > 0 ? [] : [required(`${path}.values`, text)];
    }
    case 'Exists':
    case 'DoesNotExist': {
      const text = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
      return values.length === 0 ? [] : [invalidValue(`${path}.values`, values, text)];
    }
    default:
      return [invalidValue(`${path}.operator`, operator ?? '', 'not a valid selector operator')];
  }
}

/** `unfitResources`, reported once for each scope: a quota may repeat scopes and have many resources. */
function unfitOnce(hard: Amounts | undefined): (scope: string) => string[] {
  const seen = new Set<string>();
  return (scope) => {
    const kind = scope in scopes ? scope : '';
    if (seen.has(kind)) return [];
    seen.add(kind);
    return unfitResources(scope, hard).slice(0, 1);
  };
}

/** The resources of a quota that a scope says nothing about. */
function unfitResources(scope: string, hard: Amounts = {}): string[] {
  return Object.keys(hard)
    .filter((name) => isQuotaResource(name) && !appliesTo(scope, name))
    .sort();
}

function appliesTo(scope: string, resource: string): boolean {
  switch (scope) {
    case 'Terminating':
    case 'NotTerminating':
    case 'NotBestEffort':
    case 'PriorityClass':
    case 'CrossNamespacePodAffinity':
      return resource === 'pods' || podComputeResources.has(resource);
    case 'BestEffort':
      return resource === 'pods';
    case 'VolumeAttributesClass':
      return resource === 'persistentvolumeclaims' || resource === 'requests.storage';
    default:
      return true;
  }
}

function conflicts(given: readonly string[]): (typeof conflictingScopes)[number][] {
  return conflictingScopes.filter((pair) => pair.every((scope) => given.includes(scope)));
}
