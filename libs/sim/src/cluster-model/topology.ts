import { picker } from './picker.ts';

/** Where the built-in workloads run. Users' own objects in other namespaces are free of its quota and its convergence checks. */
export const workloadNamespace = 'simulation';
export const quotaKey = { namespace: workloadNamespace, name: 'pods' };

/** What a seed's cluster consists of. */
export interface Topology {
  readonly nodes: number;
  readonly storageReplicas: 1 | 3;
  readonly apiServers: number;
  /** Instances of the scheduler, and of the controller manager. */
  readonly candidates: number;
  /** The ResourceQuota of the workloads' namespace, if it has one. */
  readonly podsMax: number | undefined;
}

/** Small clusters are more likely: they cost less, and most bugs need only one replicated component. */
export function topologyOf(seed: number): Topology {
  const pick = picker(`${seed}/topology`);
  return {
    nodes: pick([2, 2, 3]),
    storageReplicas: pick([1, 1, 1, 1, 3] as const),
    apiServers: pick([1, 1, 2]),
    candidates: pick([1, 2]),
    podsMax: pick([true, false, false, false]) ? pick([3, 5, 8]) : undefined,
  };
}

export function topologyText({ nodes, storageReplicas, apiServers, candidates, podsMax }: Topology): string {
  const quota = podsMax === undefined ? '' : `, pod quota: ${podsMax}`;
  return `nodes: ${nodes}, storage members: ${storageReplicas}, API servers: ${apiServers}, leader candidates: ${candidates}${quota}`;
}
