import type { DaemonSet, Node, Pod } from '@orrery/api/objects';
import { isTerminating } from '@orrery/client';
import { isPodAvailable, isPodReady, isPodTerminal } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';
import { scaled } from '../pod-control/scaled-amount.ts';
import { isUpdated, nodeOf, type Placement, placementOn } from './daemon-pod.ts';

/** One node with the set's pods there, the oldest first. */
export interface DaemonNode {
  readonly name: string;
  /** `undefined` for a node that is gone. */
  readonly placement: Placement | undefined;
  readonly pods: readonly Pod[];
}

export interface DaemonSetPlan {
  /** Names of nodes that get a pod. */
  readonly create: readonly string[];
  readonly delete: readonly Pod[];
}

/** What all parts of the plan look at. */
interface View {
  readonly daemonSet: DaemonSet;
  readonly hash: string;
  readonly now: Milliseconds;
}

export function daemonNodes(daemonSet: DaemonSet, nodes: readonly Node[], pods: readonly Pod[]): DaemonNode[] {
  const current = pods.filter((pod) => !(isPodTerminal(pod) && isTerminating(pod))).sort(compareAge);
  const byNode = Map.groupBy(current, nodeOf);
  const known = nodes.map((node) => {
    const { name } = node.metadata;
    return { name, placement: placementOn(node, daemonSet), pods: byNode.get(name) ?? [] };
  });
  const names = new Set(known.map(({ name }) => name));
  const gone = [...byNode].flatMap(([name, left]) =>
    name === undefined || names.has(name) ? [] : [{ name, placement: undefined, pods: left }],
  );
  return [...known, ...gone];
}

/** Brings each node to one pod where it shall have one, and to none elsewhere; once that is so, goes on with the update. */
export function planDaemonSet(nodes: readonly DaemonNode[], view: View): DaemonSetPlan {
  const create = nodes.filter((node) => needsPod(node, view)).map(({ name }) => name);
  const surplus = nodes.flatMap((node) => surplusOn(node, view));
  if (create.length + surplus.length > 0 || view.daemonSet.spec.updateStrategy?.type === 'OnDelete') {
    return { create, delete: surplus };
  }
  const { maxSurge, maxUnavailable } = limits(nodes, view.daemonSet);
  return maxSurge > 0 ? planSurge(nodes, maxSurge, view) : planReplacement(nodes, maxUnavailable, view);
}

/** Pods that have ended on a node that shall have one that runs. */
export function endedOn({ placement, pods }: DaemonNode): Pod[] {
  return placement === 'run' || placement === 'keep'
    ? pods.filter((pod) => isPodTerminal(pod) && !isTerminating(pod))
    : [];
}

function needsPod({ placement, pods }: DaemonNode, { daemonSet }: View): boolean {
  if (placement !== 'run') return false;
  // With surge the next pod does not wait until the last one is gone.
  return pods.length === 0 || (allowsSurge(daemonSet) && pods.every(isTerminating));
}

function surplusOn(node: DaemonNode, view: View): readonly Pod[] {
  const { placement, pods } = node;
  const staying = pods.filter((pod) => !isTerminating(pod));
  // On a node that is gone only those are left to us that never got there.
  if (placement === undefined) return staying.filter(({ spec }) => !spec.nodeName);
  if (placement === 'leave') return staying;
  const running = staying.filter((pod) => !isPodTerminal(pod));
  if (!allowsSurge(view.daemonSet)) return running.slice(1);
  const { updated, old } = split(running, view);
  const [newest] = updated;
  const [last] = old;
  const isReplaced = last !== undefined && newest !== undefined && (!isPodReady(last) || isAvailable(newest, view));
  return [...updated.slice(1), ...old.slice(isReplaced ? 0 : 1)];
}

function planReplacement(nodes: readonly DaemonNode[], maxUnavailable: number, view: View): DaemonSetPlan {
  const broken: Pod[] = [];
  const candidates: Pod[] = [];
  let unavailable = 0;
  for (const { placement, pods } of nodes) {
    if (placement !== 'run' && pods.length === 0) continue;
    const { updated, old } = split(
      pods.filter((pod) => !isTerminating(pod)),
      view,
    );
    const [pod] = [...updated, ...old];
    if (updated.length + old.length !== 1 || pod === undefined) unavailable += 1;
    else if (isAvailable(pod, view)) candidates.push(...old);
    else {
      unavailable += 1;
      broken.push(...old);
    }
  }
  return { create: [], delete: [...broken, ...candidates.slice(0, Math.max(0, maxUnavailable - unavailable))] };
}

function planSurge(nodes: readonly DaemonNode[], maxSurge: number, view: View): DaemonSetPlan {
  const remove: Pod[] = [];
  const misplaced: Pod[] = [];
  const urgent: string[] = [];
  const candidates: string[] = [];
  let [surging, available] = [0, 0];
  for (const { name, placement, pods } of nodes) {
    const { updated, old } = split(
      pods.filter((pod) => !isTerminating(pod)),
      view,
    );
    const [[next], [last]] = [updated, old];
    const counted = last ?? next;
    if (counted !== undefined && isAvailable(counted, view)) available += 1;
    if (last === undefined) continue;
    if (next !== undefined) {
      if (isAvailable(next, view)) remove.push(last);
      else surging += 1;
    } else if (isAvailable(last, view)) {
      if (placement === 'run') candidates.push(name);
      else misplaced.push(last);
    } else if (placement === 'run') urgent.push(name);
    else remove.push(last);
  }
  const desired = nodes.filter(({ placement }) => placement === 'run').length;
  return {
    create: [...urgent, ...candidates.slice(0, Math.max(0, maxSurge - surging))],
    // The application stays whole while it moves from some nodes to others.
    delete: [...remove, ...misplaced.slice(0, Math.max(0, available - desired))],
  };
}

function limits(nodes: readonly DaemonNode[], { spec }: DaemonSet): { maxSurge: number; maxUnavailable: number } {
  const desired = nodes.filter(({ placement }) => placement === 'run').length;
  const { rollingUpdate } = spec.updateStrategy ?? {};
  const maxSurge = scaled(rollingUpdate?.maxSurge ?? 0, desired, Math.ceil);
  const maxUnavailable = scaled(rollingUpdate?.maxUnavailable ?? 1, desired, Math.ceil);
  return { maxSurge, maxUnavailable: maxSurge === 0 && maxUnavailable === 0 ? 1 : maxUnavailable };
}

function allowsSurge({ spec }: DaemonSet): boolean {
  return scaled(spec.updateStrategy?.rollingUpdate?.maxSurge ?? 0, 1, Math.ceil) > 0;
}

function split(pods: readonly Pod[], { daemonSet, hash }: View): { updated: Pod[]; old: Pod[] } {
  const updated = pods.filter((pod) => isUpdated(pod, daemonSet, hash));
  return { updated, old: pods.filter((pod) => !updated.includes(pod)) };
}

function isAvailable(pod: Pod, { daemonSet, now }: View): boolean {
  return isPodAvailable(pod, daemonSet.spec.minReadySeconds ?? 0, now);
}

/** Pods on a node before those that wait for it, then the older first. */
function compareAge(a: Pod, b: Pod): number {
  const waits = ({ spec }: Pod) => (spec.nodeName ? 0 : 1);
  const age = (pod: Pod) => `${pod.metadata.creationTimestamp} ${pod.metadata.name}`;
  return waits(a) - waits(b) || (age(a) < age(b) ? -1 : 1);
}
