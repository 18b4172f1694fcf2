import { type ApiObject, isPodTerminal, isServicePod, Node, Pod, type ResourceType } from '@orrery/api/objects';
import { importedPendingAnnotation } from '@orrery/api/simulation';
import type { Subscription } from '@orrery/bus';
import type { Informers } from '@orrery/client';
import type { ClusterCache } from '../cluster-cache/cluster-cache.ts';
import { PodInfo } from '../cluster-cache/node-info.ts';
import type { NominatedPods } from '../cluster-cache/nominated-pods.ts';
import type { Change } from '../framework/plugin.ts';
import type { Profile } from '../framework/profile.ts';
import type { SchedulingQueue } from '../scheduling-queue/scheduling-queue.ts';
import { affectsScheduling, podAffectsScheduling } from './relevant-changes.ts';

export interface FollowerParts {
  readonly cache: ClusterCache;
  readonly nominated: NominatedPods;
  readonly queue: SchedulingQueue;
  /** The pod is gone while plugins still work for it. */
  giveUp(uid: string): void;
}

/** Brings what happens in the cluster into the scheduler's cache and queue. */
export class ClusterFollower {
  private subscriptions: Subscription[] = [];

  constructor(
    private readonly profiles: readonly Profile[],
    private readonly parts: FollowerParts,
  ) {}

  /** Also follows what plugins want to know of. The informers are to be started afterwards. */
  start(informers: Informers): void {
    const followed = new Map<string, ResourceType<ApiObject>>();
    for (const { plugins } of this.profiles) {
      for (const { plugin } of plugins) {
        for (const { type } of plugin.wakeOn ?? []) followed.set(`${type.resource}.${type.group}`, type);
      }
    }
    for (const { resource, group } of [Node, Pod]) followed.delete(`${resource}.${group}`);
    this.subscriptions = [
      informers.for(Node).onChange((change) => this.nodeChanged(change)),
      informers.for(Pod).onChange((change) => this.podChanged(change)),
      ...[...followed.values()].map((type) =>
        informers.for(type).onChange((change) => this.parts.queue.clusterChanged({ type, ...change })),
      ),
    ];
  }

  async stop(): Promise<void> {
    await Promise.all(this.subscriptions.map((subscription) => subscription.stop()));
  }

  private nodeChanged({ previous, current }: Change<Node>): void {
    const { cache, queue } = this.parts;
    if (current) cache.setNode(current);
    else if (previous) cache.removeNode(previous.metadata.name);
    if (!previous || !current || affectsScheduling(previous, current)) {
      queue.clusterChanged({ type: Node as ResourceType<ApiObject>, previous, current });
    }
  }

  private podChanged(change: Change<Pod>): void {
    const pod = change.current ?? change.previous;
    if (pod && isServicePod(pod)) return;
    const previous = present(change.previous);
    const current = present(change.current);
    if (!current) this.podLeft(previous ?? change.current ?? change.previous);
    else if (current.spec.nodeName) this.podHasNode(previous, current, current.spec.nodeName);
    else this.podHasNoNode(previous, current);
  }

  private podLeft(pod: Pod | undefined): void {
    if (!pod) return;
    const { cache, queue, nominated, giveUp } = this.parts;
    const { uid } = pod.metadata;
    const node = cache.nodeOf(uid) ?? nominated.nodeOf(uid);
    giveUp(uid);
    queue.remove(uid);
    cache.removePod(uid);
    nominated.delete(uid);
    if (node === undefined) return;
    this.tell({ ...pod, spec: { ...pod.spec, nodeName: node } }, undefined);
  }

  private podHasNode(previous: Pod | undefined, current: Pod, node: string): void {
    const { cache, queue, nominated } = this.parts;
    const { uid } = current.metadata;
    queue.remove(uid);
    nominated.delete(uid);
    cache.setPod(current, node);
    const before = previous?.spec.nodeName ? previous : undefined;
    if (!before || podAffectsScheduling(before, current)) this.tell(before, current);
  }

  private podHasNoNode(previous: Pod | undefined, current: Pod): void {
    const { cache, queue, nominated } = this.parts;
    const { uid, deletionTimestamp } = current.metadata;
    if (deletionTimestamp) {
      this.podLeft(current);
      return;
    }
    // Its binding is on the way; this state is older.
    if (cache.nodeOf(uid) !== undefined || !this.isOurs(current)) return;
    const before = previous?.status.nominatedNodeName;
    const now = current.status.nominatedNodeName;
    if (now) nominated.set(new PodInfo(current), now);
    else if (before) nominated.delete(uid);
    queue.add(current);
    if (!previous) return;
    if (podAffectsScheduling(previous, current)) this.tell(previous, current);
    if (before && before !== now) this.tell(previous, undefined);
  }

  private isOurs({ metadata, spec }: Pod): boolean {
    if (metadata.annotations?.[importedPendingAnnotation] !== undefined) return false;
    return this.profiles.some(({ schedulerName }) => schedulerName === (spec.schedulerName ?? schedulerName));
  }

  private tell(previous: Pod | undefined, current: Pod | undefined): void {
    this.parts.queue.clusterChanged({ type: Pod as ResourceType<ApiObject>, previous, current });
  }
}

/** A pod that has ended takes no room any more. */
function present(pod: Pod | undefined): Pod | undefined {
  return pod && isPodTerminal(pod) ? undefined : pod;
}
