import { addressInCidr, parseCidr } from '@orrery/api/objects';

/** The prefix length and size of a node's range. */
export const nodeBlocks = { IPv4: { length: 24, size: 1n << 8n }, IPv6: { length: 64, size: 1n << 64n } };

/** The first block of the cluster's pod range that overlaps none of `taken`, which may be of any size and family. */
export function freePodCidr(clusterCidr: string, taken: ReadonlySet<string>): string | undefined {
  const cluster = parseCidr(clusterCidr);
  const block = nodeBlocks[cluster.family];
  // The API has taken numbers with leading zeros in the past.
  const others = [...taken]
    .map((cidr) => parseCidr(cidr.replace(/\b0+(?=\d)/g, '')))
    .filter(({ family }) => family === cluster.family);
  let free = cluster.first;
  for (const { first, size } of others.sort((a, b) => Number(a.first - b.first))) {
    const end = first + size;
    if (first < free + block.size && end > free) free = ((end + block.size - 1n) / block.size) * block.size;
  }
  if (free + block.size > cluster.first + cluster.size) return undefined;
  return `${addressInCidr({ ...cluster, first: free }, 0)}/${block.length}`;
}
