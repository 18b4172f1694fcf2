import type { Pod } from '@orrery/api/objects';
import { plannedContainersOf } from './pod-shape.ts';

export type QosClass = 'Guaranteed' | 'Burstable' | 'BestEffort';

/** The pod's quality of service: as the API server has fixed it, else from cpu and memory of all its containers. */
export function qosClass(pod: Pod): QosClass {
  if (pod.status.qosClass) return pod.status.qosClass as QosClass;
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
  return ['BestEffort', 'Burstable', 'Guaranteed'].indexOf(qosClass(pod));
}
