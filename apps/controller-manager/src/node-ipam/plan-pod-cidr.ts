import { addressInCidr, parseCidr, standardCidr } from '@orrery/api/objects';

/** The prefix length and size of a node's range. */
export const nodeBlocks = { IPv4: { length: 24, size: 1n << 8n }, IPv6: { length: 64, size: 1n << 64n } };

/** Spares a search the nodes whose CIDRs are plain blocks, which are nearly all. */
export interface BlockSearch {
  isTaken(block: string): boolean;
  /** No block before this one is free. */
  readonly from?: string | undefined;
}

/** The first block of the cluster's pod range that overlaps none of `taken`, which may be of any size and family. */
export function freePodCidr(clusterCidr: string, taken: ReadonlySet<string>, search?: BlockSearch): string | undefined {
  const cluster = parseCidr(clusterCidr);
  const { size } = nodeBlocks[cluster.family];
  const others = [...taken].map(parseLeniently).filter(({ family }) => family === cluster.family);
  others.sort((a, b) => Number(a.first - b.first));
  for (let free = parseCidr(search?.from ?? clusterCidr).first; ; free += size) {
    for (const other of others) {
      const end = other.first + other.size;
      if (other.first < free + size && end > free) free = ((end + size - 1n) / size) * size;
    }
    if (free + size > cluster.first + cluster.size) return undefined;
    const block = blockAt({ ...cluster, first: free });
    if (!search?.isTaken(block)) return block;
  }
}

/** The pod CIDRs of the first `nodes` nodes of a new cluster, as far as its ranges last. Commas separate those. */
export function firstPodCidrs(clusterCidr: string, nodes: number): string[][] {
  const ranges = clusterCidr.split(',').map((range) => parseCidr(range));
  const count = Math.min(nodes, ...ranges.map(({ family, size }) => Number(size / nodeBlocks[family].size)));
  return Array.from({ length: count }, (_, index) =>
    ranges.map((range) => blockAt({ ...range, first: range.first + BigInt(index) * nodeBlocks[range.family].size })),
  );
}

/** Whether `freePodCidr` could have returned this text. */
export function isPlainBlock(cidr: string): boolean {
  return blockAt(parseLeniently(cidr)) === cidr;
}

function blockAt(cidr: ReturnType<typeof parseCidr>): string {
  return `${addressInCidr(cidr, 0)}/${nodeBlocks[cidr.family].length}`;
}

/** The API has taken numbers with leading zeros in the past. */
function parseLeniently(cidr: string): ReturnType<typeof parseCidr> {
  return parseCidr(standardCidr(cidr));
}
