/** IPv4 addresses as numbers, both ends included. */
export type AddressRange = readonly [first: number, last: number];

export const everywhere: AddressRange = [0, 2 ** 32 - 1];

/** The range of an address or a CIDR; none for IPv6. */
export function rangesOf(text: string): AddressRange[] {
  const [, address, bits = '32'] = /^(\d+\.\d+\.\d+\.\d+)(?:\/(\d+))?$/.exec(text) ?? [];
  if (address === undefined) return [];
  const size = 2 ** (32 - Number(bits));
  const number = address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  const first = number - (number % size);
  return [[first, first + size - 1]];
}

export function without(ranges: readonly AddressRange[], holes: readonly AddressRange[]): AddressRange[] {
  let left = [...ranges];
  for (const [from, to] of holes) {
    left = left
      .flatMap(([first, last]): AddressRange[] => [
        [first, Math.min(last, from - 1)],
        [Math.max(first, to + 1), last],
      ])
      .filter(([first, last]) => first <= last);
  }
  return left;
}

/** The same addresses in as few ranges as can be, in order. */
export function merged(ranges: readonly AddressRange[]): AddressRange[] {
  const result: [number, number][] = [];
  for (const [first, last] of ranges.toSorted(([a], [b]) => a - b)) {
    const previous = result.at(-1);
    if (previous && first <= previous[1] + 1) previous[1] = Math.max(previous[1], last);
    else result.push([first, last]);
  }
  return result;
}

export function covers(ranges: readonly AddressRange[], [from, to]: AddressRange): boolean {
  return ranges.some(([first, last]) => first <= from && to <= last);
}

/** `10.0.0.1-10.0.0.9`. */
export function rangeText(range: AddressRange): string {
  return range.map((address) => [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.')).join('-');
}
