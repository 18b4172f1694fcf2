import { bitLength, type IpAddress, ipAddressText, parseIpAddress } from './ip-address.ts';

/** A range of addresses as numbers. */
export interface Cidr {
  readonly text: string;
  readonly family: 'IPv4' | 'IPv6';
  /** The network address. */
  readonly first: bigint;
  readonly size: bigint;
}

/** Reads `10.96.0.0/12` or `fd00::/108`. Throws `RangeError` for what is no range. */
export function parseCidr(text: string): Cidr {
  const [address = '', prefix = '', ...rest] = text.split('/');
  const parsed = parseIpAddress(address);
  const length = Number(prefix);
  if (parsed === undefined || rest.length > 0 || !/^\d+$/.test(prefix) || length > bitLength(parsed)) {
    throw new RangeError(`${text} is not a CIDR`);
  }
  const size = 1n << BigInt(bitLength(parsed) - length);
  return { text, family: familyOf(parsed), first: parsed.bits - (parsed.bits % size), size };
}

/** Reads one range, or two of different families with a comma between them. Throws `RangeError`. */
export function parseCidrs(text: string): readonly Cidr[] {
  const cidrs = text.split(',').map((part) => parseCidr(part.trim()));
  const families = new Set(cidrs.map(({ family }) => family));
  if (families.size === cidrs.length) return cidrs;
  throw new RangeError(`${text} must be one CIDR, or one of each family`);
}

/** The address at `offset` in a range: 1 is the first that can be used. */
export function addressInCidr({ family, first }: Cidr, offset: number): string {
  return ipAddressText({ family: family === 'IPv4' ? 4 : 6, bits: first + BigInt(offset) });
}

/** Where in the range the address is; `undefined`: elsewhere. */
export function offsetInCidr({ family, first, size }: Cidr, ip: string): bigint | undefined {
  const parsed = parseIpAddress(ip);
  if (parsed === undefined || familyOf(parsed) !== family) return undefined;
  const offset = parsed.bits - first;
  return offset >= 0n && offset < size ? offset : undefined;
}

/** The last offset that can be given away: the end of an IPv4 range is for broadcasts. */
export function lastOffset({ family, size }: Cidr): bigint {
  return family === 'IPv4' ? size - 2n : size - 1n;
}

/** Are all addresses of `inner` in `outer`? The same range is. */
export function containsCidr(outer: Cidr, inner: Cidr): boolean {
  const isBefore = inner.first < outer.first;
  return outer.family === inner.family && !isBefore && inner.first + inner.size <= outer.first + outer.size;
}

/** As `containsCidr`, but false for equal CIDRs. */
export function isStrictSubnet(outer: Cidr, inner: Cidr): boolean {
  return inner.size < outer.size && containsCidr(outer, inner);
}

/** Whether all bits after the prefix are zero. */
export function isMaskedCidr(cidr: Cidr): boolean {
  return offsetInCidr(cidr, cidr.text.split('/')[0] ?? '') === 0n;
}

function familyOf({ family }: IpAddress): Cidr['family'] {
  return family === 4 ? 'IPv4' : 'IPv6';
}
