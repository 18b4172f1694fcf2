import {
  duplicateValue,
  type FieldError,
  invalidTexts,
  invalidValue,
  notSupported,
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
import { validateGivenChoice } from '../choice-validation.ts';
import { validateFullyQualifiedDomainName } from '../domain-name/domain-name-validation.ts';
import type { KindRules } from '../kind-rules.ts';
import { canonicalIpErrors } from '../networking/canonical-ip-validation.ts';
import { validateImmutable } from '../object-meta/object-meta-validation.ts';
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
    return [...validateAddressType(slice), ...validatePorts(slice), ...(areTolerated ? [] : errors)];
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
  return (endpoints ?? []).flatMap(({ addresses }, i) =>
    (addresses ?? []).flatMap((address, j) => ipWarnings(address, `endpoints[${i}].addresses[${j}]`)),
  );
}

function validateAddressType({ addressType }: EndpointSlice): FieldError[] {
  if (!addressType) return [required('addressType')];
  return addressTypes.includes(addressType) ? [] : [notSupported('addressType', addressType, addressTypes)];
}

function validateEndpoints({ addressType, endpoints: given }: EndpointSlice): FieldError[] {
  const endpoints = given ?? [];
  if (endpoints.length > endpointCountMax) return [tooMany('endpoints', endpoints.length, endpointCountMax)];
  return endpoints.flatMap((endpoint, i) => validateEndpoint(endpoint, addressType, `endpoints[${i}]`));
}

function validateEndpoint(endpoint: Endpoint, addressType: string, at: string): FieldError[] {
  const { hostname, nodeName, hints } = endpoint;
  const addresses = endpoint.addresses ?? [];
  return [
    ...(addresses.length === 0 ? [required(`${at}.addresses`, 'must contain at least 1 address')] : []),
    ...(addresses.length > addressCountMax ? [tooMany(`${at}.addresses`, addresses.length, addressCountMax)] : []),
    ...addresses.flatMap((address, i) => validateAddress(addressType, address, `${at}.addresses`, i)),
    ...(nodeName === undefined ? [] : invalidTexts(`${at}.nodeName`, nodeName, dnsSubdomainErrors(nodeName))),
    ...(hostname === undefined ? [] : invalidTexts(`${at}.hostname`, hostname, dnsLabelErrors(hostname))),
    ...validateHints(
      (hints?.forZones ?? []).map(({ name }) => name),
      zoneHintCountMax,
      labelValueErrors,
      `${at}.hints.forZones`,
    ),
    ...validateHints(
      (hints?.forNodes ?? []).map(({ name }) => name),
      nodeHintCountMax,
      dnsSubdomainErrors,
      `${at}.hints.forNodes`,
    ),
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
  names: readonly string[],
  countMax: number,
  nameErrors: (name: string) => string[],
  path: string,
): FieldError[] {
  if (names.length > countMax) return [tooMany(path, names.length, countMax)];
  return names.flatMap((name, i) => [
    ...(names.indexOf(name) < i ? [duplicateValue(`${path}[${i}].name`, name)] : []),
    ...invalidTexts(`${path}[${i}].name`, name, nameErrors(name)),
  ]);
}

function validatePorts({ ports }: EndpointSlice): FieldError[] {
  const list = ports ?? [];
  if (list.length > portCountMax) return [tooMany('ports', list.length, portCountMax)];
  const names = new Set<string>();
  return list.flatMap(({ name = '', protocol, appProtocol }, i) => {
    const findings: FieldError[] = [];
    if (name) findings.push(...invalidTexts(`ports[${i}].name`, name, dnsLabelErrors(name)));
    if (names.has(name)) findings.push(duplicateValue(`ports[${i}].name`, name));
    names.add(name);
    findings.push(...validateGivenChoice(protocol, ['SCTP', 'TCP', 'UDP'], `ports[${i}].protocol`));
    if (appProtocol === undefined) return findings;
    return [...findings, ...invalidTexts(`ports[${i}].appProtocol`, appProtocol, qualifiedNameErrors(appProtocol))];
  });
}
