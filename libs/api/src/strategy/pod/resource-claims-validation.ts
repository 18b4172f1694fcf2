import {
  duplicateValue,
  type FieldError,
  forbiddenField,
  invalidTexts,
  invalidValue,
  required,
} from '../../errors/field-error.ts';
import type { ObjectMeta, PodSpec } from '../../generated/kinds.ts';
import { dnsLabelErrors, dnsSubdomainErrors } from '../../selectors/label-format.ts';
import { checkEach, validateGivenFormat } from '../field-validation.ts';
import { internalValue } from '../internal-value/internal-value.ts';
import { ratcheting } from '../ratcheting.ts';
import { repeatsIn } from '../repeats.ts';
import { mirrorAnnotation } from './pod-annotations-validation.ts';

/** The resource claims of a pod: each an object that exists, or one that is made from a template. */
export function validateResourceClaims(
  claims: NonNullable<PodSpec['resourceClaims']>,
  metadata: ObjectMeta | undefined,
  path: string,
): FieldError[] {
  if (metadata?.annotations?.[mirrorAnnotation] !== undefined)
    return ratcheting(claims.map(() => forbiddenField('[]', 'static pods do not support resource claims')));
  const repeats = repeatsIn(claims, ({ name }) => name);
  return checkEach(claims, path, (claim, at, i) => {
    const { name, resourceClaimName: object, resourceClaimTemplateName: template } = claim;
    const findings: FieldError[] = [];
    if (!name) findings.push(required(`${at}.name`));
    else if (repeats.has(i)) findings.push(duplicateValue(`${at}.name`, name));
    else findings.push(...invalidTexts(`${at}.name`, name, dnsLabelErrors(name)));
    if (object !== undefined && template !== undefined) {
      const text = 'at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified';
      findings.push(invalidValue(at, internalValue('core.v1.PodResourceClaim', claim), text));
    }
    if (object === undefined && template === undefined) {
      const text = 'must specify one of: `resourceClaimName`, `resourceClaimTemplateName`';
      findings.push(invalidValue(at, internalValue('core.v1.PodResourceClaim', claim), text));
    }
    for (const field of ['resourceClaimName', 'resourceClaimTemplateName'] as const) {
      findings.push(...validateGivenFormat(claim[field], dnsSubdomainErrors, `${at}.${field}`));
    }
    return findings;
  });
}
