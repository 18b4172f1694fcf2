import { changedSince, latestGeneration } from './node-generations.ts';
import type { NodeInfo } from './node-info.ts';

/** What is added up over nodes. */
export interface Tally<T> {
  /** What one node contributes. */
  of(node: NodeInfo): T;
  /** Counts a contribution, or with -1 takes it back. */
  count(contribution: T, sign: 1 | -1): void;
  /** Left out: a node contributes anew after each change of it or of its pods. */
  readonly isAboutNodesOnly?: boolean;
}

interface Entry<T> {
  readonly generation: number;
  readonly contribution: T;
}

/** The places of nodes in a list: the same for all who count over it. */
const placesOfLists = new WeakMap<readonly NodeInfo[], ReadonlyMap<NodeInfo, number>>();

function placesIn(nodes: readonly NodeInfo[]): ReadonlyMap<NodeInfo, number> {
  return placesOfLists.getOrInsertComputed(nodes, () => new Map(nodes.map((node, index) => [node, index])));
}

/** Keeps sums over all nodes: looks again only at nodes that have changed since the last time. */
export class NodeTally<T> {
  private entries: (Entry<T> | undefined)[] = [];
  private nodes: readonly NodeInfo[] | undefined;
  private seen = 0;

  constructor(private readonly tally: Tally<T>) {}

  /** Brings the sums to the present state of the nodes. A list that was given before has to have the same nodes still. */
  update(nodes: readonly NodeInfo[]): void {
    const changed = this.nodes === nodes ? changedSince(this.seen) : undefined;
    if (changed === undefined) this.countAll(nodes);
    else this.countAgain(changed, placesIn(nodes));
    this.nodes = nodes;
    this.seen = latestGeneration();
  }

  private countAll(nodes: readonly NodeInfo[]): void {
    for (let place = 0; place < nodes.length; place += 1) this.countOne(nodes[place] as NodeInfo, place);
    for (const gone of this.entries.splice(nodes.length)) if (gone) this.tally.count(gone.contribution, -1);
  }

  private countAgain(changed: readonly NodeInfo[], places: ReadonlyMap<NodeInfo, number>): void {
    for (const node of changed) {
      const place = places.get(node);
      if (place !== undefined) this.countOne(node, place);
    }
  }

  private countOne(node: NodeInfo, place: number): void {
    const generation = this.tally.isAboutNodesOnly ? node.nodeGeneration : node.generation;
    const known = this.entries[place];
    if (known?.generation === generation) return;
    if (known) this.tally.count(known.contribution, -1);
    const contribution = this.tally.of(node);
    this.tally.count(contribution, 1);
    this.entries[place] = { generation, contribution };
  }
}
