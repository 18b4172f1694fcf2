import {
  duplicateValue,
  type FieldError,
  invalidTexts,
  invalidValue,
  required,
  tooMany,
} from '../../errors/field-error.ts';
import type { Endpoint } from '../../generated/discovery-v1.ts';
import type { EndpointSlice } from '../../generated/kinds.ts';
import { deepEqual } from '../../object/deep-equal.ts';
import { semanticEqual } from '../../object/semantic-equal.ts';
import {
  dnsLabelErrors,
  dnsSubdomainErrors,
  labelValueErrors,
  qualifiedNameErrors,
} from '../../selectors/label-format.ts';
import { validateChoice, validateGivenChoice } from '../choice-validation.ts';
import { validateFullyQualifiedDomainName } from '../domain-name/domain-name-validation.ts';
import { checkEach, validateGivenFormat, validateOptionalFormat } from '../field-validation.ts';
import type { KindRules } from '../kind-rules.ts';
import { canonicalIpErrors } from '../networking/canonical-ip-validation.ts';
import { validateImmutable } from '../object-meta/object-meta-validation.ts';
import { repeatsIn } from '../repeats.ts';
import { ipFamilyOf } from '../service/ip-validation.ts';
import { ipWarnings, validateLegacyIp, validateNonSpecialIp } from '../service/legacy-ip-fields.ts';

const endpointCountMax = 1000;
const addressCountMax = 100;
const portCountMax = 20_000;
const builtInManagers = ['endpointslice-controller.k8s.io', 'endpointslicemirroring-controller.k8s.io'];
const zoneHintCountMax = 8;
const nodeHintCountMax = 8;
const addressTypes = ['FQDN', 'IPv4', 'IPv6'];

export const endpointSliceRules: KindRules<EndpointSlice> = {
  prepareForCreate: (slice) => {
    slice.metadata.generation = 1;
    dropTopology(slice);
  },
  /** The slice has no spec: any change of it but to its metadata counts. */
  prepareForUpdate: (slice, old) => {
    const withoutMeta = ({ metadata: _, ...rest }: EndpointSlice) => rest;
    const changed =
      !semanticEqual(withoutMeta(slice), withoutMeta(old)) || !deepEqual(slice.metadata.labels, old.metadata.labels);
    if (changed) slice.metadata.generation = (old.metadata.generation ?? 0) + 1;
    if (changed && !deepEqual(slice.endpoints, old.endpoints)) dropTopology(slice);
  },
  validate: (slice, old) => {
    const errors = validateEndpoints(slice);
    const areTolerated = errors.length > 0 && deepEqual(slice.endpoints, old?.endpoints);
    return [
      ...validateChoice(slice.addressType, addressTypes, 'addressType'),
      ...validatePorts(slice),
      ...(areTolerated ? [] : errors),
    ];
  },
  warnings: (slice, old) => [
    ...(!old && slice.addressType === 'FQDN' ? ['spec.addressType: FQDN endpoints are deprecated'] : []),
    ...addressWarnings(slice),
  ],
  validateUpdate: (slice, old) => validateImmutable(slice.addressType, old.addressType, 'addressType'),
};

/** Only v1beta1 could write it. */
function dropTopology({ endpoints }: EndpointSlice): void {
  for (const endpoint of endpoints ?? []) if (endpoint.deprecatedTopology) delete endpoint.deprecatedTopology;
}

function addressWarnings({ metadata, endpoints }: EndpointSlice): string[] {
  if (builtInManagers.includes(metadata.labels?.['endpointslice.kubernetes.io/managed-by'] ?? '')) return [];
  return checkEach(endpoints, 'endpoints', ({ addresses }, at) => checkEach(addresses, `${at}.addresses`, ipWarnings));
}

function validateEndpoints({ addressType, endpoints: given }: EndpointSlice): FieldError[] {
  const endpoints = given ?? [];
  if (endpoints.length > endpointCountMax) return [tooMany('endpoints', endpoints.length, endpointCountMax)];
  return checkEach(endpoints, 'endpoints', (endpoint, at) => validateEndpoint(endpoint, addressType, at));
}

function validateEndpoint(endpoint: Endpoint, addressType: string, at: string): FieldError[] {
  const { hostname, nodeName, hints } = endpoint;
  const addresses = endpoint.addresses ?? [];
  return [
    ...(addresses.length === 0 ? [required(`${at}.addresses`, 'must contain at least 1 address')] : []),
    ...(addresses.length > addressCountMax ? [tooMany(`${at}.addresses`, addresses.length, addressCountMax)] : []),
    ...addresses.flatMap((address, i) => validateAddress(addressType, address, `${at}.addresses`, i)),
    ...validateGivenFormat(nodeName, dnsSubdomainErrors, `${at}.nodeName`),
    ...validateGivenFormat(hostname, dnsLabelErrors, `${at}.hostname`),
    ...validateHints(hints?.forZones ?? [], zoneHintCountMax, labelValueErrors, `${at}.hints.forZones`),
    ...validateHints(hints?.forNodes ?? [], nodeHintCountMax, dnsSubdomainErrors, `${at}.hints.forNodes`),
  ];
}

function validateAddress(addressType: string, address: string, path: string, index: number): FieldError[] {
  const field = `${path}[${index}]`;
  if (addressType === 'FQDN') return validateFullyQualifiedDomainName(address, field);
  if (addressType !== 'IPv4' && addressType !== 'IPv6') return [];
  const malformed =
    addressType === 'IPv4'
      ? validateLegacyIp(address, field)
      : invalidTexts(field, address, canonicalIpErrors(address));
  if (malformed.length > 0) return malformed;
  return [
    ...(ipFamilyOf(address) === addressType ? [] : [invalidValue(path, address, `must be an ${addressType} address`)]),
    ...validateNonSpecialIp(address, field),
  ];
}

function validateHints(
  hints: readonly { readonly name: string }[],
  countMax: number,
  nameErrors: (name: string) => string[],
  path: string,
): FieldError[] {
  if (hints.length > countMax) return [tooMany(path, hints.length, countMax)];
  const repeats = repeatsIn(hints, ({ name }) => name);
  return checkEach(hints, path, ({ name }, at, i) => [
    ...(repeats.has(i) ? [duplicateValue(`${at}.name`, name)] : []),
    ...invalidTexts(`${at}.name`, name, nameErrors(name)),
  ]);
}

function validatePorts({ ports }: EndpointSlice): FieldError[] {
  const list = ports ?? [];
  if (list.length > portCountMax) return [tooMany('ports', list.length, portCountMax)];
  const repeats = repeatsIn(list, ({ name = '' }) => name);
  return checkEach(list, 'ports', ({ name = '', protocol, appProtocol }, at, i) => [
    ...validateOptionalFormat(name, dnsLabelErrors, `${at}.name`),
    ...(repeats.has(i) ? [duplicateValue(`${at}.name`, name)] : []),
    ...validateGivenChoice(protocol, ['SCTP', 'TCP', 'UDP'], `${at}.protocol`),
    ...validateGivenFormat(appProtocol, qualifiedNameErrors, `${at}.appProtocol`),
  ]);
}
