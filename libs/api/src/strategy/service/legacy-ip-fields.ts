import { addressInCidr, isMaskedCidr, parseCidr } from '../../addresses/cidr.ts';
import {
  bitLength,
  canonicalIp,
  ipAddressText,
  isIp,
  isIpv4,
  isMappedIpv4,
  parseIpAddress,
} from '../../addresses/ip-address.ts';
import type { FieldError } from '../../errors/field-error.ts';
import { invalidValue } from '../../errors/field-error.ts';
import { isEnabled } from '../../release/current-release.ts';
import { ratcheting } from '../ratcheting.ts';
import { validateCidr, validateIp, withoutLeadingZeros } from './ip-validation.ts';

const mappedPrefixBits = 96;
const futureText = 'will be considered invalid in a future Kubernetes release';

/** Without StrictIPCIDRValidation, older fields accept leading zeros and IPv4-mapped addresses. */
export function validateLegacyIp(ip: string, field: string, validate = validateIp): FieldError[] {
  const findings = validate(ip, field);
  if (findings.length === 0 || validate(standardIp(ip), field).length > 0) return findings;
  return isEnabled('StrictIPCIDRValidation') ? ratcheting(findings) : [];
}

/** As `validateLegacyIp`; bits beyond the prefix are accepted too. */
export function validateLegacyCidr(cidr: string, field: string, validate = validateCidr): FieldError[] {
  const findings = validate(cidr, field);
  if (findings.length === 0 || validateCidr(standardCidr(cidr), field).length > 0) return findings;
  return isEnabled('StrictIPCIDRValidation') ? ratcheting(findings) : [];
}

/** The address that upstream reads from a legacy field: leading zeros are decimal. */
export function standardIp(ip: string): string {
  if (!ip.includes(':')) return withoutLeadingZeros(ip);
  const address = parseIpAddress(ip) ?? parseIpAddress(withoutLeadingZeros(ip));
  if (address === undefined) return ip;
  if (isMappedIpv4(address)) return ipAddressText({ family: 4, bits: address.bits });
  return isIp(ip) ? ip : ipAddressText(address);
}

export function standardCidr(cidr: string): string {
  const [, ip, length] = /^([^/]+)\/(\d+)$/.exec(cidr) ?? [];
  if (ip === undefined) return cidr;
  const standard = standardIp(ip);
  const wasMapped = ip.includes(':') && !standard.includes(':');
  if (!wasMapped) return `${standard}/${Number(length)}`;
  // A shorter prefix ends before the IPv4 address begins.
  return Number(length) < mappedPrefixBits
    ? `::/${Number(length)}`
    : `${standard}/${Number(length) - mappedPrefixBits}`;
}

/** An address at which somebody can be reached from elsewhere. */
export function validateNonSpecialIp(ip: string, field: string): FieldError[] {
  const standard = canonicalIp(standardIp(ip));
  if (!isIp(standard)) return [invalidValue(field, ip, 'must be a valid IP address')];
  const kind = specialKinds.find(({ pattern }) => pattern.test(standard));
  return kind ? [invalidValue(field, ip, kind.text(ip))] : [];
}

const specialKinds: readonly { pattern: RegExp; text: (ip: string) => string }[] = [
  { pattern: /^(0\.0\.0\.0|::)$/, text: (ip) => `may not be unspecified (${ip})` },
  { pattern: /^(127\.|::1$)/, text: () => 'may not be in the loopback range (127.0.0.0/8, ::1/128)' },
  {
    pattern: /^(169\.254\.|fe[89ab][0-9a-f]:)/,
    text: () => 'may not be in the link-local range (169.254.0.0/16, fe80::/10)',
  },
  {
    pattern: /^(224\.0\.0\.|ff.2:)/,
    text: () => 'may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)',
  },
];

export function ipWarnings(ip: string, field: string): string[] {
  if (isIpv4(ip) || validateIp(standardIp(ip), field).length > 0) return [];
  if (standardIp(ip) !== ip)
    return [`${field}: non-standard IP address "${ip}" ${invalidText()}: use "${standardIp(ip)}"`];
  if (canonicalIp(ip) === ip) return [];
  return [`${field}: IPv6 address "${ip}" should be in RFC 5952 canonical format ("${canonicalIp(ip)}")`];
}

export function cidrWarnings(text: string, field: string): string[] {
  const standard = standardCidr(text);
  if (validateCidr(standard, field).length > 0) return [];
  const cidr = parseCidr(standard);
  const [ip = '', length] = standard.split('/');
  const network = `${addressInCidr(cidr, 0)}/${length}`;
  const host = `${canonicalIp(ip)}/${bitLength({ family: ip.includes(':') ? 6 : 4 })}`;
  const warnings: string[] = [];
  if (!isMaskedCidr(cidr)) {
    warnings.push(`${field}: CIDR value "${text}" is ambiguous in this context (should be "${network}" or "${host}"?)`);
  }
  if (standard !== text)
    warnings.push(`${field}: non-standard CIDR value "${text}" ${invalidText()}: use "${network}"`);
  if (warnings.length > 0 || network === text) return warnings;
  return [`${field}: IPv6 CIDR value "${text}" should be in RFC 5952 canonical format ("${network}")`];
}

function invalidText(): string {
  return isEnabled('StrictIPCIDRValidation') ? 'is invalid' : futureText;
}
