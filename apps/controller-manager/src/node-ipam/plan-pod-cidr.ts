const nodeMaskSize = 24;
const blockSize = 2 ** (32 - nodeMaskSize);

/** The first /24 of the cluster's pod range that overlaps none of `taken`, which may be of any size. */
export function freePodCidr(clusterCidr: string, taken: ReadonlySet<string>): string | undefined {
  const cluster = rangeOf(clusterCidr);
  const others = [...taken].filter((cidr) => !cidr.includes(':')).map(rangeOf);
  let free = cluster.start;
  for (const { start, end } of others.sort((a, b) => a.start - b.start)) {
    if (start < free + blockSize && end > free) free = Math.ceil(end / blockSize) * blockSize;
  }
  return free + blockSize <= cluster.end ? `${toAddress(free)}/${nodeMaskSize}` : undefined;
}

/** `end` is the first address behind the range. */
function rangeOf(cidr: string): { start: number; end: number } {
  const [address = '', length = ''] = cidr.split('/');
  const size = 2 ** (32 - Number(length));
  const number = address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  const start = number - (number % size);
  return { start, end: start + size };
}

function toAddress(number: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(number / 2 ** shift) % 256).join('.');
}
