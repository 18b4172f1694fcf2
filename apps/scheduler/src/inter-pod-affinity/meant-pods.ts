import type { Node, Pod } from '@orrery/api/objects';
import { countPods, type NodeInfo } from '../cluster-cache/node-info.ts';
import { NodeTally } from '../cluster-cache/node-tally.ts';
import { DomainCounts } from './domain-counts.ts';

interface Share {
  readonly labels: Node['metadata']['labels'];
  readonly count: number;
}

/** Where the pods are that one pod's terms mean, by topology: kept up to date by looking at nodes that have changed. */
export class MeantPods {
  private readonly domains: ReadonlyMap<string, DomainCounts>;
  private readonly tally: NodeTally<Share>;

  constructor(
    topologyKeys: readonly string[],
    readonly isMeant: (pod: Pod) => boolean,
  ) {
    this.domains = new Map(topologyKeys.map((key) => [key, new DomainCounts()]));
    this.tally = new NodeTally({
      of: (info) => ({ labels: info.node.metadata.labels, count: countPods(info, isMeant) }),
      count: ({ labels, count }, sign) => this.add(labels, sign * count),
    });
  }

  update(nodes: readonly NodeInfo[]): void {
    this.tally.update(nodes);
  }

  /** There are none in any domain. */
  get isEmpty(): boolean {
    return [...this.domains.values()].every(({ isEmpty }) => isEmpty);
  }

  near({ metadata }: Node, topologyKey: string): number {
    return this.domains.get(topologyKey)?.in(metadata.labels?.[topologyKey]) ?? 0;
  }

  /** Counts as if a pod were there, or were not. To be undone before the next `update`. */
  assume(pod: Pod, { metadata }: Node, count: 1 | -1): void {
    if (this.isMeant(pod)) this.add(metadata.labels, count);
  }

  private add(labels: Node['metadata']['labels'], count: number): void {
    if (count === 0) return;
    for (const [key, domains] of this.domains) domains.add(labels?.[key], count);
  }
}
