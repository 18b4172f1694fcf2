import type { Node, Pod } from '@orrery/api/objects';
import { NodeInfo, PodInfo } from './node-info.ts';

/**
 * What the scheduler knows of nodes and of the pods on them. A pod counts from the moment that a node is chosen for it (`assume`), before the
 * binding is written, so that the next pod sees the room gone.
 */
export class ClusterCache {
  private readonly nodes = new Map<string, NodeInfo>();
  /** The node of each pod that counts; pods of nodes that are not known (yet) wait in `strays`. */
  private readonly nodeOfPod = new Map<string, string>();
  private readonly strays = new Map<string, Map<string, PodInfo>>();
  private list: readonly NodeInfo[] | undefined;

  /** All nodes, those of different zones in turn, so that the first ones of them are in many zones. The same array until a node comes or goes. */
  snapshot(): readonly NodeInfo[] {
    this.list ??= zonesInTurn(this.nodes.values());
    return this.list;
  }

  get sizes(): { readonly nodes: number; readonly pods: number } {
    return { nodes: this.nodes.size, pods: this.nodeOfPod.size };
  }

  node(name: string): NodeInfo | undefined {
    return this.nodes.get(name);
  }

  setNode(node: Node): void {
    const { name } = node.metadata;
    const known = this.nodes.get(name);
    if (known) {
      if (zoneOf(known.node) !== zoneOf(node)) this.list = undefined;
      known.setNode(node);
      return;
    }
    this.nodes.set(name, new NodeInfo(node, this.strays.get(name)?.values()));
    this.strays.delete(name);
    this.list = undefined;
  }

  removeNode(name: string): void {
    const info = this.nodes.get(name);
    if (!info) return;
    this.strays.set(name, new Map([...info.podInfos()].map((pod) => [pod.uid, pod])));
    this.nodes.delete(name);
    this.list = undefined;
  }

  /** Counts a pod on a node: as chosen by us or as seen in the API, which overrides the choice. */
  setPod(pod: Pod | PodInfo, nodeName: string): void {
    const info = pod instanceof PodInfo ? pod : new PodInfo(pod);
    const { uid } = info;
    const known = this.nodes.get(nodeName)?.pod(uid);
    if (known?.countsLike(info)) {
      known.pod = info.pod;
      return;
    }
    if (this.nodeOfPod.get(uid) !== nodeName) this.removePod(uid);
    this.nodeOfPod.set(uid, nodeName);
    const node = this.nodes.get(nodeName);
    if (node) {
      node.add(info);
      return;
    }
    this.strays.getOrInsertComputed(nodeName, () => new Map()).set(uid, info);
  }

  /** The node on which the pod counts. */
  nodeOf(uid: string): string | undefined {
    return this.nodeOfPod.get(uid);
  }

  /** The pod is gone, has ended, or could not be bound. */
  removePod(uid: string): void {
    const nodeName = this.nodeOfPod.get(uid);
    if (nodeName === undefined) return;
    this.nodeOfPod.delete(uid);
    this.nodes.get(nodeName)?.remove(uid);
    const strays = this.strays.get(nodeName);
    strays?.delete(uid);
    if (strays?.size === 0) this.strays.delete(nodeName);
  }
}

function zoneOf({ metadata }: Node): string {
  const { labels = {} } = metadata;
  return `${labels['topology.kubernetes.io/region'] ?? ''}/${labels['topology.kubernetes.io/zone'] ?? ''}`;
}

function zonesInTurn(nodes: Iterable<NodeInfo>): NodeInfo[] {
  const zones = [...Map.groupBy(nodes, ({ node }) => zoneOf(node)).values()];
  const [only] = zones;
  if (only !== undefined && zones.length === 1) return only;
  const longest = Math.max(0, ...zones.map(({ length }) => length));
  return Array.from({ length: longest }, (_, index) => index).flatMap((index) =>
    zones.flatMap((zone) => zone.slice(index, index + 1)),
  );
}
