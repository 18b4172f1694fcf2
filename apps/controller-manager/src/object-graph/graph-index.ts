import type { GraphNode } from './graph-node.ts';

/** Objects by uid, by owner, by resource and by namespace. Iterates in order of arrival. */
export class GraphIndex {
  private readonly nodes = new Map<string, GraphNode>();
  private readonly byOwner = new Map<string, Map<string, GraphNode>>();
  private readonly byResource = new Map<string, Map<string, GraphNode>>();
  private readonly counts = new Map<string, number>();

  get(uid: string): GraphNode | undefined {
    return this.nodes.get(uid);
  }

  all(): GraphNode[] {
    return [...this.nodes.values()];
  }

  /** Objects that name this uid as an owner, whether it exists or not. */
  dependents(uid: string): GraphNode[] {
    return [...(this.byOwner.get(uid)?.values() ?? [])];
  }

  ofResource(group: string, resource: string): GraphNode[] {
    return [...(this.byResource.get(`${group}/${resource}`)?.values() ?? [])];
  }

  /** Objects of a resource in a namespace. */
  count(namespace: string, group: string, resource: string): number {
    return this.counts.get(`${namespace}/${group}/${resource}`) ?? 0;
  }

  put(node: GraphNode): void {
    this.remove(node.uid);
    this.nodes.set(node.uid, node);
    for (const { uid } of node.owners) member(this.byOwner, uid).set(node.uid, node);
    member(this.byResource, resourceOf(node)).set(node.uid, node);
    this.add(node, 1);
  }

  remove(uid: string): void {
    const node = this.nodes.get(uid);
    if (node === undefined) return;
    this.nodes.delete(uid);
    for (const owner of node.owners) drop(this.byOwner, owner.uid, uid);
    drop(this.byResource, resourceOf(node), uid);
    this.add(node, -1);
  }

  private add(node: GraphNode, by: 1 | -1): void {
    const id = `${node.key.namespace}/${resourceOf(node)}`;
    const count = (this.counts.get(id) ?? 0) + by;
    if (count === 0) this.counts.delete(id);
    else this.counts.set(id, count);
  }
}

type Groups = Map<string, Map<string, GraphNode>>;

function resourceOf({ type }: GraphNode): string {
  return `${type.group}/${type.resource}`;
}

function member(groups: Groups, id: string): Map<string, GraphNode> {
  return groups.getOrInsertComputed(id, () => new Map());
}

function drop(groups: Groups, id: string, uid: string): void {
  const group = groups.get(id);
  group?.delete(uid);
  if (group?.size === 0) groups.delete(id);
}
