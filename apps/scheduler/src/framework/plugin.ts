import type { ApiObject, Pod, ResourceType } from '@orrery/api/objects';
import type { ApiClient, EventRecorder, Informers } from '@orrery/client';
import type { Host } from '@orrery/runtime';
import type { NodeInfo, PodInfo } from '../cluster-cache/node-info.ts';

/**
 * Why a pod is turned down: words as they appear behind the number of nodes in a FailedScheduling event. A plain string where evicting pods from the node
 * may help; `forGood` where it cannot, which spares preemption the node.
 */
export type Rejection = string | LastingRejection;

export interface LastingRejection {
  readonly reason: string;
  readonly forGood: true;
}

/**
 * What a plugin says about one pod. It has looked at the pod once; what is left to do for each node is little. It lives until the pod is bound or has
 * failed, so that its functions may share what they find out. All are optional, and called in this order.
 */
export interface PodOpinion {
  /** No node takes the pod. */
  readonly rejection?: Rejection;
  /** Only the nodes with these names come into question. Spares looking at the others. */
  readonly nodeNames?: ReadonlySet<string>;
  /** Why the node is out of question; more than one reason may apply. Empty where it is not. */
  filter?(node: NodeInfo): readonly Rejection[];
  /** From now on `filter` answers as if `other` ran on the node too. For opinions that count pods of several nodes: `node` itself has the pod already. */
  podAdded?(other: PodInfo, node: NodeInfo): void;
  /** The reverse of `podAdded`. */
  podRemoved?(other: PodInfo, node: NodeInfo): void;
  /** The nodes that have passed all filters, before the first `score`. */
  preScore?(nodes: readonly NodeInfo[]): void;
  /** The more, the better; any scale unless `normalize` is missing, then 0 to 100. */
  score?(node: NodeInfo): number;
  /** Brings the scores of all nodes, in the order of `preScore`, to 0 to 100. */
  normalize?(scores: readonly number[]): number[];
  /** The pod goes to this node: takes what the plugin itself hands out, before the next pod is considered. May throw: the pod is tried again later. */
  reserve?(node: NodeInfo): void;
  /** The pod does not go to this node after all. Also called where `reserve` was not, or has thrown. */
  unreserve?(node: NodeInfo): void;
  /** Lets the pod wait with its node reserved until it may run there, or turns it down. Other pods are scheduled meanwhile. */
  permit?(node: NodeInfo, signal: AbortSignal): Promise<Rejection | undefined>;
  /** What has to be done through the API before the pod is bound. Where it throws, `unreserve` follows and the pod is tried again later. */
  preBind?(node: NodeInfo, signal: AbortSignal): Promise<void>;
}

/** One rule of scheduling. Plugins that decide only are pure; those that need more get it from a `PluginContext`. */
export interface Plugin {
  readonly name: string;
  /** How much the score counts among the plugins, unless the configuration says otherwise. Default 1. */
  readonly weight?: number;
  /** Changes in the cluster that may help a pod that this plugin has turned down. Left out: every change. */
  readonly wakeOn?: readonly WakeUp[];
  /** Why the pod is not even tried yet; asked again whenever the pod changes. */
  preEnqueue?(pod: Pod): string | undefined;
  /** `undefined` where the plugin has nothing to say about this pod on any node. */
  consider?(pod: PodInfo, nodes: readonly NodeInfo[]): PodOpinion | undefined;
  /** No node has taken the pod: makes room for it. The first plugin that can do so is the last one asked. No other pod is tried until it has answered. */
  postFilter?(pod: PodInfo, attempt: FailedAttempt): PostFilterResult | Promise<PostFilterResult>;
}

/** An object that was created (no `previous`), changed, or deleted (no `current`). */
export interface Change<T extends ApiObject = ApiObject> {
  readonly previous: T | undefined;
  readonly current: T | undefined;
}

/** A kind of object that the scheduler follows for a plugin. Make it with `wakeUp`. */
export interface WakeUp {
  readonly type: ResourceType<ApiObject>;
  /** Whether any pod may be helped: asked once for each change, before `helps` is for each pod. Left out: it may. */
  concerns?(change: Change): boolean;
  /** Whether this change may help the pod. Also asked about changes of the pod itself. */
  helps(pod: Pod, change: Change): boolean;
}

/** Pods that the plugin has turned down are tried again after changes of this resource: all of them, or those for which `helps` says so. `concerns` spares asking for each pod. */
export function wakeUp<T extends ApiObject>(
  type: ResourceType<T>,
  helps: (pod: Pod, change: Change<T>) => boolean = () => true,
  concerns: (change: Change<T>) => boolean = () => true,
): WakeUp {
  return {
    type,
    helps: (pod, change) => helps(pod, change as Change<T>),
    concerns: (change) => concerns(change as Change<T>),
  };
}

/** Pods that have to leave a node so that another one fits. */
export interface Victims {
  readonly node: string;
  /** The most important one first. */
  readonly pods: readonly PodInfo[];
  /** How many of them leave against a disruption budget. */
  readonly violations: number;
}

/** A pod that no node has taken. */
export interface FailedAttempt {
  readonly nodes: readonly NodeInfo[];
  /** Name of the plugin that rejected the pod before any node was looked at; later ones have not seen it. */
  readonly refusedBy?: string | undefined;
  /** Why the node was out of question. */
  rejectionsOf(node: NodeInfo): readonly Rejection[];
  /** The node as a copy on which pods can be added and removed, to see whether it would take the pod. One at a time. */
  whatIf(node: NodeInfo): WhatIf;
  /** Where others have a say in who may be evicted: the candidates as they leave them. */
  reviewVictims?(candidates: readonly Victims[]): Promise<readonly Victims[]>;
  /** Takes a pod back that has a node but is not bound yet: it is tried again later. Answers false where it is too late for that. */
  withdraw?(pod: PodInfo): boolean;
}

export interface WhatIf {
  readonly node: NodeInfo;
  add(pod: PodInfo): void;
  remove(pod: PodInfo): void;
  /** Why the node would be out of question; empty where it would take the pod. */
  rejections(): readonly Rejection[];
  /** Undoes all that was added and removed. */
  close(): void;
}

export interface PostFilterResult {
  /** The second half of the FailedScheduling event. */
  readonly message?: string;
  /** Where the pod is expected to fit soon: `status.nominatedNodeName`. Empty: nowhere. Left out: as before. */
  readonly nominatedNode?: string;
  /** No further plugin's `postFilter` is called. */
  readonly isFinal?: boolean;
  /** Of plugins that evict pods: how many are to leave, 0 where that would not help. */
  readonly victims?: number;
  /** What makes the room, such as deleting pods. Other pods are scheduled meanwhile. */
  makeRoom?(signal: AbortSignal): Promise<void>;
}

/** What a plugin gets when it is made, for one that needs more than pods and nodes. */
export interface PluginContext {
  /** Caches of any resource, filled before the first pod is considered: `informers.for(StorageClass).lister`. Ask for them in the constructor. */
  readonly informers: Informers;
  readonly api: ApiClient;
  readonly events: EventRecorder;
  readonly host: Host;
  /** The plugin's `args` from the configuration; `{}` where it has none. */
  readonly args: Readonly<Record<string, unknown>>;
}

/** Makes a plugin; a class with such a constructor does as well: `(context) => new MyPlugin(context)`. */
export type PluginFactory = (context: PluginContext) => Plugin;

/** The best score of a single plugin. */
export const scoreMax = 100;

export const accepted: readonly Rejection[] = [];

/** A rejection that no eviction of pods can change. */
export function forGood(reason: string): readonly Rejection[] {
  return [{ reason, forGood: true }];
}

/** The words of a rejection. */
export function reasonOf(rejection: Rejection): string {
  return typeof rejection === 'string' ? rejection : rejection.reason;
}

/** Scales scores so that the largest becomes 100; with `reverse` the largest becomes 0. All zero stays as it is, or becomes 100. */
export function normalizeByMax(scores: readonly number[], reverse = false): number[] {
  let max = 0;
  for (const score of scores) if (score > max) max = score;
  if (max === 0) return scores.map(() => (reverse ? scoreMax : 0));
  return scores.map((score) => {
    const scaled = Math.floor((score * scoreMax) / max);
    return reverse ? scoreMax - scaled : scaled;
  });
}
