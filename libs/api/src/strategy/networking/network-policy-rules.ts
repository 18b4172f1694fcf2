import { isStrictSubnet, parseCidr } from '../../addresses/cidr.ts';
import {
  type FieldError,
  forbiddenField,
  invalidTexts,
  invalidValue,
  notSupported,
  required,
} from '../../errors/field-error.ts';
import type { IPBlock, NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort } from '../../generated/kinds.ts';
import { hasSentEmpty } from '../../schema/sent-empty.ts';
import { validateGivenChoice } from '../choice-validation.ts';
import { checkEach } from '../field-validation.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateLabelSelector } from '../object-meta/label-selector-validation.ts';
import { portNameErrors, validatePortNumber } from '../pod/port-validation.ts';
import { validateNetwork } from '../service/ip-validation.ts';
import { cidrWarnings, standardCidr, validateLegacyCidr } from '../service/legacy-ip-fields.ts';

const policyTypes = ['Ingress', 'Egress'];
const protocols = ['TCP', 'UDP', 'SCTP'];

export const networkPolicyRules: KindRules<NetworkPolicy> = {
  countsGenerations: true,
  // Upstream's comparison tells an empty list from the absent one that is stored.
  prepareForUpdate: ({ metadata, spec }, old) => {
    if (hasSentEmpty(spec)) metadata.generation = (old.metadata.generation ?? 0) + 1;
  },
  validate: ({ spec }) => [
    ...validateLabelSelector(spec.podSelector, 'spec.podSelector'),
    ...checkEach(spec.ingress, 'spec.ingress', ({ ports, from }, at) => validateRule(ports, from, at, 'from')),
    ...checkEach(spec.egress, 'spec.egress', ({ ports, to }, at) => validateRule(ports, to, at, 'to')),
    ...validatePolicyTypes(spec.policyTypes ?? [], 'spec.policyTypes'),
  ],
  warnings: ({ spec }) => [
    ...checkEach(spec.ingress, 'spec.ingress', ({ from = [] }, at) => peerWarnings(from, `${at}.from`)),
    ...checkEach(spec.egress, 'spec.egress', ({ to = [] }, at) => peerWarnings(to, `${at}.to`)),
  ],
};

function peerWarnings(peers: readonly NetworkPolicyPeer[], path: string): string[] {
  return checkEach(peers, path, ({ ipBlock }, at) => [
    ...cidrWarnings(ipBlock?.cidr ?? '', `${at}.ipBlock.cidr`),
    ...checkEach(ipBlock?.except, `${at}.ipBlock.except`, cidrWarnings),
  ]);
}

function validateRule(
  ports: readonly NetworkPolicyPort[] = [],
  peers: readonly NetworkPolicyPeer[] = [],
  at: string,
  direction: 'from' | 'to',
): FieldError[] {
  return [...checkEach(ports, `${at}.ports`, validatePort), ...checkEach(peers, `${at}.${direction}`, validatePeer)];
}

function validatePort({ protocol, port, endPort }: NetworkPolicyPort, at: string): FieldError[] {
  const findings = validateGivenChoice(protocol, protocols, `${at}.protocol`);
  if (port === undefined) {
    if (endPort === undefined) return findings;
    return [...findings, invalidValue(`${at}.endPort`, endPort, 'may not be specified when `port` is not specified')];
  }
  if (typeof port === 'string') {
    if (endPort !== undefined) {
      findings.push(invalidValue(`${at}.endPort`, endPort, 'may not be specified when `port` is non-numeric'));
    }
    return [...findings, ...invalidTexts(`${at}.port`, port, portNameErrors(port))];
  }
  findings.push(...validatePortNumber(port, `${at}.port`));
  if (endPort === undefined) return findings;
  // The value shown is the port's, as upstream shows it.
  if (endPort < port) findings.push(invalidValue(`${at}.endPort`, port, 'must be greater than or equal to `port`'));
  return [...findings, ...validatePortNumber(endPort, `${at}.endPort`)];
}

function validatePeer({ podSelector, namespaceSelector, ipBlock }: NetworkPolicyPeer, at: string): FieldError[] {
  const findings = [
    ...validateLabelSelector(podSelector, `${at}.podSelector`),
    ...validateLabelSelector(namespaceSelector, `${at}.namespaceSelector`),
    ...(ipBlock ? validateIpBlock(ipBlock, `${at}.ipBlock`) : []),
  ];
  if (!podSelector && !namespaceSelector && !ipBlock) findings.push(required(at, 'must specify a peer'));
  if (ipBlock && (podSelector || namespaceSelector)) {
    findings.push(forbiddenField(at, 'may not specify both ipBlock and another peer'));
  }
  return findings;
}

function validateIpBlock({ cidr, except = [] }: IPBlock, at: string): FieldError[] {
  if (!cidr) return [required(`${at}.cidr`)];
  const findings = validateLegacyCidr(cidr, `${at}.cidr`, validateNetwork);
  if (findings.some(({ ratchets }) => !ratchets)) return findings;
  const outer = parseCidr(standardCidr(cidr));
  const exceptions = checkEach(except, `${at}.except`, (one, field) => {
    const malformed = validateLegacyCidr(one, field, validateNetwork);
    if (malformed.length > 0 || isStrictSubnet(outer, parseCidr(standardCidr(one)))) return malformed;
    return [invalidValue(field, one, 'must be a strict subset of `cidr`')];
  });
  return [...findings, ...exceptions];
}

function validatePolicyTypes(types: readonly string[], path: string): FieldError[] {
  if (types.length > policyTypes.length) {
    return [invalidValue(path, types, 'may not specify more than two policyTypes')];
  }
  return checkEach(types, path, (type, at) =>
    policyTypes.includes(type) ? [] : [notSupported(at, type, policyTypes)],
  );
}
