import { addressInCidr, isMaskedCidr, parseCidr } from '../../addresses/cidr.ts';
import { bitLength, canonicalIp, ipAddressText, isMappedIpv4, parseIpAddress } from '../../addresses/ip-address.ts';
import type { FieldError } from '../../errors/field-error.ts';
import { isEnabled } from '../../release/current-release.ts';
import { ratcheting } from '../ratcheting.ts';
import { validateCidr, validateIp } from './ip-validation.ts';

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
  const address = parseIpAddress(ip);
  return address && isMappedIpv4(address) ? ipAddressText({ family: 4, bits: address.bits }) : ip;
}

export function standardCidr(cidr: string): string {
  return cidr.includes(':') ? cidr : withoutLeadingZeros(cidr);
}

export function ipWarnings(ip: string, field: string): string[] {
  if (validateIp(standardIp(ip), field).length > 0) return [];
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

function withoutLeadingZeros(text: string): string {
  return text.replace(/\b0+(?=\d)/g, '');
}
