import {
  duplicateValue,
  type FieldError,
  forbiddenField,
  invalidValue,
  required,
  valueNotFound,
} from '../../errors/field-error.ts';
import type { ResourceRequirements } from '../../generated/kinds.ts';
import { Quantity } from '../../quantity/quantity.ts';
import { dnsLabelErrors } from '../../selectors/label-format.ts';
import { checkEach, validateOptionalFormat } from '../field-validation.ts';
import {
  type Amounts,
  validateAmount,
  validateContainerResourceName,
} from '../resource-amounts/resource-amounts-validation.ts';
import { isHugePages, isMultipleOfPageSize, isOvercommitAllowed } from '../resource-amounts/resource-names.ts';

type ValidateName = (name: string, field: string) => FieldError[];
type ResourceClaim = NonNullable<ResourceRequirements['claims']>[number];

/** Requests and limits, of a container or (with `validateName`) of a pod. `claimNames` are those of the pod. */
export function validateResources(
  resources: ResourceRequirements | undefined,
  claimNames: ReadonlySet<string>,
  path: string,
  validateName: ValidateName = validateContainerResourceName,
): FieldError[] {
  if (!resources) return [];
  const { limits = {}, requests = {}, claims = [] } = resources;
  const validateEntry = (kind: 'limits' | 'requests', [name, text]: [string, string]) => {
    const at = `${path}.${kind}[${name}]`;
    return [
      ...validateName(name, at),
      ...validateAmount(name, text, at),
      ...(kind === 'requests' ? validateAgainstLimit(name, text, limits, path) : []),
      ...validateWholePages(name, text, at),
    ];
  };
  const findings = [
    ...Object.entries(limits).flatMap((entry) => validateEntry('limits', entry)),
    ...Object.entries(requests).flatMap((entry) => validateEntry('requests', entry)),
  ];
  const names = [...Object.keys(limits), ...Object.keys(requests)];
  if (names.some(isHugePages) && !names.includes('cpu') && !names.includes('memory')) {
    findings.push(forbiddenField(path, 'HugePages require cpu or memory'));
  }
  return [...findings, ...validateClaims(claims, claimNames, `${path}.claims`)];
}

function validateWholePages(name: string, text: string, field: string): FieldError[] {
  const amount = isHugePages(name) ? Quantity.tryParse(text) : undefined;
  if (!amount || isMultipleOfPageSize(name, amount)) return [];
  return [invalidValue(field, amount.toString(), `${amount} is not positive integer multiple of ${name}`)];
}

function validateAgainstLimit(name: string, text: string, limits: Amounts, path: string): FieldError[] {
  const request = Quantity.tryParse(text);
  const limit = Quantity.tryParse(limits[name] ?? '');
  if (!request) return [];
  const refuse = (detail: string) => [invalidValue(`${path}.requests`, request.toString(), detail)];
  if (isOvercommitAllowed(name)) {
    if (!limit || request.compare(limit) <= 0) return [];
    return refuse(`must be less than or equal to ${name} limit of ${limit}`);
  }
  if (!limit) return [required(`${path}.limits`, 'Limit must be set for non overcommitable resources')];
  return request.equals(limit) ? [] : refuse(`must be equal to ${name} limit of ${limit}`);
}

/** Each claim, or each request of one, is named once, and is one of the pod's. */
function validateClaims(claims: readonly ResourceClaim[], claimNames: ReadonlySet<string>, path: string): FieldError[] {
  const seen = new Set<string>();
  const withRequest = new Set<string>();
  return checkEach(claims, path, ({ name, request }, at) => {
    if (!name) return [required(at)];
    const findings = validateOptionalFormat(request, dnsLabelErrors, `${at}.request`);
    const key = request ? `${name}/${request}` : name;
    const overlaps = !request && withRequest.has(name);
    if (request && !seen.has(name)) withRequest.add(name);
    if (seen.has(name)) findings.push(duplicateValue(at, name));
    else if (seen.has(key) || overlaps) findings.push(duplicateValue(at, key));
    else seen.add(key);
    if (!claimNames.has(name)) findings.push(valueNotFound(at, name, missingClaimText(claimNames)));
    return findings;
  });
}

const shownClaimsMax = 100;

function missingClaimText(claimNames: ReadonlySet<string>): string {
  const text = 'must be one of the names in pod.spec.resourceClaims';
  if (claimNames.size > shownClaimsMax) return text;
  return claimNames.size === 0 ? `${text} which is empty` : `${text}: ${[...claimNames].sort().join(', ')}`;
}
