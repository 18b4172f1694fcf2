import { deepEqual, type Node, type Pod, type Taint } from '@orrery/api/objects';
import { type HostPort, hostPortsOf } from './host-ports.ts';
import { recordChange } from './node-generations.ts';
import {
  addResources,
  noResources,
  podRequests,
  type Resources,
  resourcesOf,
  sameResources,
  subtractResources,
} from './resources.ts';

/** A pod with what a scheduling cycle asks of it, computed once. */
export class PodInfo {
  readonly requests: Resources;
  readonly requestsForScoring: Resources;
  readonly hostPorts: readonly HostPort[];
  readonly priority: number;
  /** Whether it asks to be near or far from other pods. */
  readonly hasPodAffinity: boolean;

  constructor(public pod: Pod) {
    const { stated, forScoring } = podRequests(pod);
    this.requests = stated;
    this.requestsForScoring = forScoring;
    this.hostPorts = hostPortsOf(pod);
    this.priority = pod.spec.priority ?? 0;
    this.hasPodAffinity = (pod.spec.affinity?.podAffinity ?? pod.spec.affinity?.podAntiAffinity) !== undefined;
  }

  get uid(): string {
    return this.pod.metadata.uid;
  }

  /** Whether a newer state of the pod counts for other pods as this one does. */
  countsLike({ pod: { metadata }, requests, requestsForScoring }: PodInfo): boolean {
    const { pod } = this;
    return (
      metadata.deletionTimestamp === pod.metadata.deletionTimestamp &&
      deepEqual(metadata.labels, pod.metadata.labels) &&
      sameResources(requests, this.requests) &&
      sameResources(requestsForScoring, this.requestsForScoring)
    );
  }
}

const noTaints: readonly Taint[] = [];

/** A node with the sum of what its pods take. */
export class NodeInfo {
  /** Another number after each change of the node or of its pods. */
  generation = 0;
  /** Another number after each change of the node itself. */
  nodeGeneration = 0;
  node!: Node;
  /** As in `node`: a cycle reads them of hundreds of nodes, and each step through an object misses the CPU's cache. */
  name = '';
  labels: Node['metadata']['labels'];
  allocatable: Resources = noResources;
  /** How many pods the node takes. */
  podsMax = 0;
  /** Takes no new pods but those that tolerate it. */
  isCordoned = false;
  taints: readonly Taint[] = noTaints;
  /** Bytes of the images that the node has, by name. */
  images: ReadonlyMap<string, number> = new Map();
  private readonly pods = new Map<string, PodInfo>();
  private readonly withAffinity = new Map<string, PodInfo>();
  private sum: Resources = noResources;
  private sumForScoring: Resources = noResources;
  private hostPortCount = 0;
  /** How many pods have which priority; there are few different ones. */
  private readonly priorities = new Map<number, number>();
  /** Of its pods; infinite where it has none. */
  lowestPriority = Number.POSITIVE_INFINITY;

  constructor(node: Node, pods: Iterable<PodInfo> = []) {
    this.setNode(node);
    for (const pod of pods) this.add(pod);
  }

  /** The node's newest state; its pods stay. */
  setNode(node: Node): void {
    const { status } = node;
    const previous = this.node?.status;
    this.node = node;
    this.name = node.metadata.name;
    this.labels = node.metadata.labels;
    this.isCordoned = node.spec.unschedulable === true;
    this.taints = node.spec.taints ?? noTaints;
    if (previous === undefined || previous.allocatable !== status.allocatable) {
      this.allocatable = resourcesOf(status.allocatable);
      this.podsMax = Number(status.allocatable?.pods ?? 0);
    }
    this.images = new Map(
      (status.images ?? []).flatMap((image) =>
        (image.names ?? []).map((name): [string, number] => [name, image.sizeBytes ?? 0]),
      ),
    );
    this.nodeGeneration = this.changed();
  }

  get requested(): Resources {
    return this.sum;
  }

  get requestedForScoring(): Resources {
    return this.sumForScoring;
  }

  get podCount(): number {
    return this.pods.size;
  }

  /** Whether any of its pods takes a port of the node. */
  get hasHostPorts(): boolean {
    return this.hostPortCount > 0;
  }

  podInfos(): IterableIterator<PodInfo> {
    return this.pods.values();
  }

  /** The pods that ask to be near or far from others. */
  podsWithAffinity(): ReadonlyMap<string, PodInfo> {
    return this.withAffinity;
  }

  has(uid: string): boolean {
    return this.pods.has(uid);
  }

  pod(uid: string): PodInfo | undefined {
    return this.pods.get(uid);
  }

  add(pod: PodInfo): void {
    this.remove(pod.uid);
    this.pods.set(pod.uid, pod);
    if (pod.hasPodAffinity) this.withAffinity.set(pod.uid, pod);
    this.hostPortCount += pod.hostPorts.length;
    this.countPriority(pod.priority, 1);
    this.sum = addResources(this.sum, pod.requests);
    this.sumForScoring = addResources(this.sumForScoring, pod.requestsForScoring);
    this.changed();
  }

  remove(uid: string): void {
    const pod = this.pods.get(uid);
    if (!pod) return;
    this.pods.delete(uid);
    this.withAffinity.delete(uid);
    this.hostPortCount -= pod.hostPorts.length;
    this.countPriority(pod.priority, -1);
    this.sum = subtractResources(this.sum, pod.requests);
    this.sumForScoring = subtractResources(this.sumForScoring, pod.requestsForScoring);
    this.changed();
  }

  /** The same node with the same pods, to try things on. */
  copy(): NodeInfo {
    return new NodeInfo(this.node, this.pods.values());
  }

  private countPriority(priority: number, pods: 1 | -1): void {
    const count = (this.priorities.get(priority) ?? 0) + pods;
    if (count === 0) this.priorities.delete(priority);
    else this.priorities.set(priority, count);
    if (count === 0 || priority < this.lowestPriority) this.lowestPriority = Math.min(...this.priorities.keys());
  }

  private changed(): number {
    this.generation = recordChange(this);
    return this.generation;
  }
}

export function countPods(node: NodeInfo, isMeant: (pod: Pod) => boolean): number {
  let count = 0;
  for (const { pod } of node.podInfos()) if (isMeant(pod)) count += 1;
  return count;
}
