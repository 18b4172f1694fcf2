import { bitLength, ipAddressText, parseIpAddress } from '../objects.ts';
import type { IpFamily } from '../strategy/service/ip-validation.ts';

/** Addresses as numbers, both ends included. IPv6 begins at `ipv6Start`, so ranges of the two families never touch. */
export type AddressRange = readonly [first: bigint, last: bigint];

const ipv6Start = 1n << 33n;

/** The range of an address or a CIDR; none for other text. */
export function rangesOf(text: string): AddressRange[] {
  // The API has taken numbers with leading zeros in the past.
  const [written = '', prefix] = text.replace(/\b0+(?=\d)/g, '').split('/');
  const address = parseIpAddress(written);
  if (address === undefined) return [];
  const size = prefix === undefined ? 1n : 1n << BigInt(bitLength(address) - Number(prefix));
  const first = address.bits - (address.bits % size) + (address.family === 6 ? ipv6Start : 0n);
  return [[first, first + size - 1n]];
}

export const everywhere = ['0.0.0.0/0', '::/0'].flatMap(rangesOf);

export function rangesIn(ranges: readonly AddressRange[], family: IpFamily): AddressRange[] {
  return ranges.filter(([first]) => first < ipv6Start === (family === 'IPv4'));
}

export function without(ranges: readonly AddressRange[], holes: readonly AddressRange[]): AddressRange[] {
  let left = [...ranges];
  for (const [from, to] of holes) {
    left = left
      .flatMap(([first, last]): AddressRange[] => [
        [first, last < from ? last : from - 1n],
        [first > to ? first : to + 1n, last],
      ])
      .filter(([first, last]) => first <= last);
  }
  return left;
}

/** The same addresses in as few ranges as can be, in order. */
export function merged(ranges: readonly AddressRange[]): AddressRange[] {
  const result: [bigint, bigint][] = [];
  for (const [first, last] of ranges.toSorted(([a], [b]) => Number(a - b))) {
    const previous = result.at(-1);
    if (!previous || first > previous[1] + 1n) result.push([first, last]);
    else if (last > previous[1]) previous[1] = last;
  }
  return result;
}

export function covers(ranges: readonly AddressRange[], [from, to]: AddressRange): boolean {
  return ranges.some(([first, last]) => first <= from && to <= last);
}

/** `10.0.0.1-10.0.0.9`. */
export function rangeText(range: AddressRange): string {
  return range
    .map((bits) => ipAddressText(bits < ipv6Start ? { family: 4, bits } : { family: 6, bits: bits - ipv6Start }))
    .join('-');
}
