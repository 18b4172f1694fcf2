import { type ApiObject, containerPortsOf, Deployment, Pod, type ReplicaSet } from '@orrery/api/objects';
import { conditionOf } from '../../engine/status.ts';
import { idOf, idText } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { replicaSetsOf } from '../relations/replica-sets.ts';
import { selectedNodes } from './node-selection.ts';

/** A rolling update, as its new pods see it. */
interface Rollout {
  /** An old pod that still has its place. */
  readonly old: Pod;
  /** A new pod that frees an old one's place once it is ready. */
  readonly starting: Pod | undefined;
}

export function rolloutOf(view: ClusterView, pod: Pod): Rollout | undefined {
  const set = view.controllerOf(pod);
  return set && view.memo(rolloutsByNewSet).get(set);
}

/** For a pod that lacks something that a predecessor may hold. */
export function rolloutHints(view: ClusterView, pod: Pod): string[] {
  const name = rolloutOf(view, pod)?.old.metadata.name;
  return name ? [`the rolling update keeps the old Pod ${name} until a new one is ready`] : [];
}

/** Names a pod that has one of the pod's host ports, on a node that the pod selects. */
export function hostPortHints(view: ClusterView, pod: Pod): string[] {
  const nodes = new Set(selectedNodes(view, pod.spec).nodes.map(({ metadata }) => metadata.name));
  for (const port of hostPortsOf(pod)) {
    const holder = view
      .memo(podsByHostPort)
      .get(port)
      ?.find(({ spec }) => nodes.has(spec.nodeName ?? ''));
    if (holder) return [`${idText(idOf(holder), '')} holds ${port} on Node ${holder.spec.nodeName}`];
  }
  return [];
}

function rolloutsByNewSet(view: ClusterView): Map<ApiObject, Rollout> {
  const rollouts = new Map<ApiObject, Rollout>();
  const staying = (set: ReplicaSet) =>
    view.dependents(set, Pod).filter((pod) => isPlaced(pod) && !pod.metadata.deletionTimestamp);
  for (const deployment of view.list(Deployment)) {
    const [newest, ...older] = replicaSetsOf(view, deployment);
    const [old] = older.flatMap(staying);
    if (!newest || !old) continue;
    rollouts.set(newest, {
      old,
      starting: staying(newest).find((pod) => conditionOf(pod, 'Ready')?.status !== 'True'),
    });
  }
  return rollouts;
}

function podsByHostPort(view: ClusterView): Map<string, Pod[]> {
  const index = new Map<string, Pod[]>();
  for (const pod of view.list(Pod).filter(isPlaced)) {
    for (const port of hostPortsOf(pod)) index.getOrInsert(port, []).push(pod);
  }
  return index;
}

function hostPortsOf(pod: Pod): string[] {
  return containerPortsOf(pod).flatMap(({ hostPort, protocol = 'TCP' }) => (hostPort ? `${hostPort}/${protocol}` : []));
}

function isPlaced({ spec, status }: Pod): boolean {
  return Boolean(spec?.nodeName) && status?.phase !== 'Failed' && status?.phase !== 'Succeeded';
}
