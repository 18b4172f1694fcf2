import { duplicateValue, type FieldError, invalidTexts, invalidValue, required } from '../../errors/field-error.ts';
import { findingsOfEach } from '../../errors/findings.ts';
import type { Pod } from '../../generated/kinds.ts';
import { dnsLabelErrors, dnsSubdomainErrors } from '../../selectors/label-format.ts';
import { validateRequiredFormat } from '../field-validation.ts';
import { ratcheting } from '../ratcheting.ts';
import { repeatsIn } from '../repeats.ts';

const path = 'status.extendedResourceClaimStatus';
const containerText = 'must match the name of an entry in spec.initContainers.name or spec.containers.name';
const resourceText =
  'must match the extended resource name of an entry in spec.initContainers.resources.requests or spec.containers.resources.requests';

/** The ResourceClaim that the scheduler made for a pod's extended resources. */
export function validateExtendedClaimStatus({
  spec,
  status: { extendedResourceClaimStatus: claim },
}: Pod): FieldError[] {
  if (!claim) return [];
  const mappings = claim.requestMappings ?? [];
  const requests = new Map(
    [...(spec.initContainers ?? []), ...(spec.containers ?? [])].map(({ name, resources }) => [
      name,
      resources?.requests ?? {},
    ]),
  );
  const keys = ['containerName', 'resourceName', 'requestName'] as const;
  const repeats = repeatsIn(mappings, (mapping) => JSON.stringify(mapping, [...keys]));
  return ratcheting([
    ...(mappings.length === 0 ? [required(`${path}.requestMappings`, 'at least one request mapping is required')] : []),
    ...findingsOfEach(mappings, (mapping, i) => {
      const at = `${path}.requestMappings[${i}]`;
      const { containerName, resourceName, requestName } = mapping;
      const requested = requests.get(containerName);
      return [
        ...(requested ? [] : [invalidValue(`${at}.containerName`, containerName, containerText)]),
        ...(requested && !requested[resourceName]
          ? [invalidValue(`${at}.resourceName`, resourceName, resourceText)]
          : []),
        ...invalidTexts(`${path}.requestName`, requestName, dnsLabelErrors(requestName)),
        ...(repeats.has(i) ? keys.map((key) => duplicateValue(`${at}.${key}`, mapping[key])) : []),
      ];
    }),
    ...validateRequiredFormat(claim.resourceClaimName, dnsSubdomainErrors, `${path}.resourceClaimName`),
  ]);
}
