import type { Pod } from '@orrery/api/objects';
import { plannedContainersOf } from './pod-shape.ts';

const qosClasses = ['BestEffort', 'Burstable', 'Guaranteed'] as const;

export type QosClass = (typeof qosClasses)[number];

/** The pod's quality of service: as the API server has fixed it, else from cpu and memory of all its containers. */
export function qosClass(pod: Pod): QosClass {
  // A pod can be created with any text there, and the class is part of its cgroup's path.
  const stored = qosClasses.find((name) => name === pod.status.qosClass);
  if (stored) return stored;
  const containers = plannedContainersOf(pod);
  const isSet = (quantity: string | undefined) => quantity !== undefined && quantity !== '0';
  const resources = ['cpu', 'memory'] as const;
  const anything = containers.some(({ resources: r }) =>
    resources.some((name) => isSet(r?.requests?.[name]) || isSet(r?.limits?.[name])),
  );
  if (!anything) return 'BestEffort';
  const guaranteed = containers.every(({ resources: r }) =>
    resources.every((name) => {
      const limit = r?.limits?.[name];
      return isSet(limit) && (r?.requests?.[name] ?? limit) === limit;
    }),
  );
  return guaranteed ? 'Guaranteed' : 'Burstable';
}

/** Higher for the class that is served first and given up last. */
export function qosRank(pod: Pod): number {
  return qosClasses.indexOf(qosClass(pod));
}
