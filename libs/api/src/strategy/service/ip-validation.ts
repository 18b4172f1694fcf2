import { isMaskedCidr, parseCidr } from '../../addresses/cidr.ts';
import { isIp, isIpv6, isMappedIpv4, parseIpAddress } from '../../addresses/ip-address.ts';
import { type FieldError, invalidValue } from '../../errors/field-error.ts';

const ipText = 'must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)';
const cidrText = 'must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)';

export type IpFamily = 'IPv4' | 'IPv6';

/** An IP address in a form that all programs read alike. */
export function validateIp(ip: string, field: string): FieldError[] {
  if (!isIp(ip)) return [invalidValue(field, ip, hasLeadingZeros(ip) ? 'must not have leading 0s' : ipText)];
  return isMapped(ip) ? [invalidValue(field, ip, 'must not be an IPv4-mapped IPv6 address')] : [];
}

/** An address and a prefix length: `10.9.8.0/24`. */
export function validateCidr(cidr: string, field: string): FieldError[] {
  const [ip = '', bits = '', ...rest] = cidr.split('/');
  const bitsMax = ip.includes(':') ? 128 : 32;
  const isReadable =
    rest.length === 0 && /^\d+$/.test(bits) && Number(bits) <= bitsMax && isIp(withoutLeadingZeros(ip));
  if (!isReadable) return [invalidValue(field, cidr, cidrText)];
  if (hasLeadingZeros(ip) || /^0\d/.test(bits)) {
    return [invalidValue(field, cidr, 'must not have leading 0s in IP or prefix length')];
  }
  return isMapped(ip) ? [invalidValue(field, cidr, 'must not have an IPv4-mapped IPv6 address')] : [];
}

/** A network's address and prefix length, with no bits behind the prefix. */
export function validateNetwork(cidr: string, field: string): FieldError[] {
  const findings = validateCidr(cidr, field);
  if (findings.length > 0 || isMaskedCidr(parseCidr(cidr))) return findings;
  return [invalidValue(field, cidr, 'must not have bits set beyond the prefix length')];
}

export function ipFamilyOf(ip: string): IpFamily {
  return isIpv6(ip) && !isMapped(ip) ? 'IPv6' : 'IPv4';
}

/** One of each family, in either order. */
export function isDualStack(ips: readonly string[]): boolean {
  return new Set(ips.map((ip) => ipFamilyOf(ip.split('/')[0] ?? ''))).size === 2;
}

export function withoutLeadingZeros(text: string): string {
  return text.replace(/\b0+(?=[\da-f])/gi, '');
}

function hasLeadingZeros(ip: string): boolean {
  return !isIp(ip) && isIp(withoutLeadingZeros(ip));
}

function isMapped(ip: string): boolean {
  const address = ip.includes(':') ? parseIpAddress(ip) : undefined;
  return address !== undefined && isMappedIpv4(address);
}
