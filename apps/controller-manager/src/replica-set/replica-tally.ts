import { deepEqual, labelSelectorMatcher, labelSetMatcher, type Pod, type ReplicaSet } from '@orrery/api/objects';
import { controllerOf } from '@orrery/client';
import { isPodActive, isPodReady } from '@orrery/controller';
import { isTerminatingReplica, type ReplicaCounts } from './replica-set-status.ts';

/** The pods of one owner that have the same labels. */
interface Group {
  readonly labels: Pod['metadata']['labels'];
  all: number;
  active: number;
  ready: number;
  terminating: number;
}

/** An owner whose pods have more sets of labels than this is counted pod by pod. */
const groupsMax = 8;

/** Counts the pods of each owner as they change, so that one pod's change costs the same however many the owner has. */
export class ReplicaTally {
  /** By the owner's uid. `uncounted` is the number of its pods, once it has had too many groups. */
  private readonly owners = new Map<string, Group[] | { uncounted: number }>();

  change(previous: Pod | undefined, current: Pod | undefined): void {
    if (current) this.count(current, 1);
    if (previous) this.count(previous, -1);
  }

  /** `undefined` where the pods have to be looked at: one is to be released, or availability depends on the time. */
  countsOf({ metadata, spec }: ReplicaSet): ReplicaCounts | undefined {
    const groups = this.owners.get(metadata.uid);
    if (!Array.isArray(groups) || (spec.minReadySeconds ?? 0) > 0) return undefined;
    const selector = labelSelectorMatcher(spec.selector);
    if (!groups.every(({ labels }) => selector.matches(labels))) return undefined;
    const template = labelSetMatcher(spec.template?.metadata?.labels);
    const sum = (count: (group: Group) => number) => groups.reduce((total, group) => total + count(group), 0);
    const ready = sum((group) => group.ready);
    return {
      active: sum((group) => group.active),
      fullyLabeled: sum(({ labels, active }) => (template.matches(labels) ? active : 0)),
      ready,
      available: ready,
      terminating: sum((group) => group.terminating),
    };
  }

  private count(pod: Pod, by: 1 | -1): void {
    const uid = controllerOf(pod)?.uid;
    if (uid === undefined) return;
    const known = this.owners.get(uid) ?? [];
    const counted = Array.isArray(known) ? withPod(known, pod, by) : { uncounted: known.uncounted + by };
    if (Array.isArray(counted) ? counted.length === 0 : counted.uncounted === 0) this.owners.delete(uid);
    else this.owners.set(uid, counted);
  }
}

function withPod(groups: Group[], pod: Pod, by: 1 | -1): Group[] | { uncounted: number } {
  const { labels } = pod.metadata;
  let group = groups.find((one) => deepEqual(one.labels, labels));
  if (group === undefined) {
    if (groups.length === groupsMax) return { uncounted: groups.reduce<number>((total, { all }) => total + all, by) };
    group = { labels, all: 0, active: 0, ready: 0, terminating: 0 };
    groups.push(group);
  }
  group.all += by;
  if (isPodActive(pod)) group.active += by;
  if (isPodActive(pod) && isPodReady(pod)) group.ready += by;
  if (isTerminatingReplica(pod)) group.terminating += by;
  return group.all === 0 ? groups.filter(({ all }) => all > 0) : groups;
}
