import type { PodInfo } from './node-info.ts';

/** Pods for which room is being made on a node: others of lower priority leave it to them. */
export class NominatedPods {
  private readonly byNode = new Map<string, Map<string, PodInfo>>();
  private readonly nodes = new Map<string, string>();

  set(pod: PodInfo, node: string): void {
    this.delete(pod.uid);
    this.nodes.set(pod.uid, node);
    this.byNode.getOrInsertComputed(node, () => new Map()).set(pod.uid, pod);
  }

  delete(uid: string): void {
    const node = this.nodes.get(uid);
    if (node === undefined) return;
    this.nodes.delete(uid);
    const pods = this.byNode.get(node);
    pods?.delete(uid);
    if (pods?.size === 0) this.byNode.delete(node);
  }

  nodeOf(uid: string): string | undefined {
    return this.nodes.get(uid);
  }

  on(node: string): PodInfo[] {
    return [...(this.byNode.get(node)?.values() ?? [])];
  }

  /** What a pod has to fit beside; `undefined` where nothing is nominated anywhere. */
  besides(pod: PodInfo): ((node: string) => readonly PodInfo[]) | undefined {
    if (this.nodes.size === 0 || (this.nodes.size === 1 && this.nodes.has(pod.uid))) return undefined;
    return (node) => {
      const pods = this.byNode.get(node);
      if (pods === undefined) return [];
      return [...pods.values()].filter((other) => other.uid !== pod.uid && other.priority >= pod.priority);
    };
  }
}
