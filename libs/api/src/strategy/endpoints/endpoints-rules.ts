import { type FieldError, required } from '../../errors/field-error.ts';
import type { EndpointAddress, EndpointSubset, Endpoints } from '../../generated/kinds.ts';
import { deepEqual } from '../../object/deep-equal.ts';
import { dnsLabelErrors, dnsSubdomainErrors, qualifiedNameErrors } from '../../selectors/label-format.ts';
import { checkEach, validateGivenFormat, validateOptionalFormat } from '../field-validation.ts';
import type { KindRules } from '../kind-rules.ts';
import { validatePortNumber, validateProtocol } from '../pod/port-validation.ts';
import { ipWarnings, validateLegacyIp, validateNonSpecialIp } from '../service/legacy-ip-fields.ts';

type Port = NonNullable<EndpointSubset['ports']>[number];

export const endpointsRules: KindRules<Endpoints> = {
  allowsCreateOnUpdate: true,
  validate: ({ metadata, subsets = [] }, old) => {
    // A cluster within one machine serves its API at the loopback address, and says so.
    const isApi = metadata.namespace === 'default' && metadata.name === 'kubernetes';
    const validateReach = isApi ? () => [] : validateNonSpecialIp;
    const errors = checkEach(subsets, 'subsets', (subset, at) => validateSubset(subset, validateReach, at));
    return errors.length > 0 && deepEqual(subsets, old?.subsets) ? [] : errors;
  },
  warnings: ({ metadata, subsets = [] }) =>
    metadata.labels?.['endpoints.kubernetes.io/managed-by'] === 'endpoint-controller'
      ? []
      : subsets.flatMap(subsetWarnings),
};

type ValidateReach = (ip: string, field: string) => FieldError[];

function validateSubset(subset: EndpointSubset, validateReach: ValidateReach, path: string): FieldError[] {
  const { addresses = [], notReadyAddresses = [], ports = [] } = subset;
  const isEmpty = addresses.length === 0 && notReadyAddresses.length === 0;
  return [
    ...(isEmpty ? [required(path, 'must specify `addresses` or `notReadyAddresses`')] : []),
    ...checkEach(addresses, `${path}.addresses`, (address, at) => validateAddress(address, validateReach, at)),
    ...checkEach(notReadyAddresses, `${path}.notReadyAddresses`, (address, at) =>
      validateAddress(address, validateReach, at),
    ),
    ...checkEach(ports, `${path}.ports`, (port, at) => validatePort(port, ports.length > 1, at)),
  ];
}

function validateAddress(
  { ip = '', hostname, nodeName }: EndpointAddress,
  validateReach: ValidateReach,
  path: string,
): FieldError[] {
  return [
    ...validateLegacyIp(ip, `${path}.ip`),
    ...validateOptionalFormat(hostname, dnsLabelErrors, `${path}.hostname`),
    ...validateGivenFormat(nodeName, dnsSubdomainErrors, `${path}.nodeName`),
    ...validateReach(ip, `${path}.ip`),
  ];
}

function validatePort({ name, port, protocol, appProtocol }: Port, needsName: boolean, path: string): FieldError[] {
  return [
    ...(needsName && !name ? [required(`${path}.name`)] : []),
    ...validateOptionalFormat(name, dnsLabelErrors, `${path}.name`),
    ...validatePortNumber(port, `${path}.port`),
    ...validateProtocol(protocol, `${path}.protocol`),
    ...validateGivenFormat(appProtocol, qualifiedNameErrors, `${path}.appProtocol`),
  ];
}

function subsetWarnings(subset: EndpointSubset, index: number): string[] {
  return (['addresses', 'notReadyAddresses'] as const).flatMap((list) =>
    checkEach(subset[list], `subsets[${index}].${list}`, ({ ip }, at) => ipWarnings(ip, `${at}.ip`)),
  );
}
