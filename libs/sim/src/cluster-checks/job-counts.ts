import { Job, Pod } from '@orrery/api/objects';
import { controllerOf, isTerminating } from '@orrery/client';
import type { ObjectChange } from '../cluster-model/cluster-simulation.ts';
import { changeOf, nameOf } from '../cluster-model/stored-objects.ts';
import type { Invariant, Observed } from './invariant.ts';

/** Uids of one Job's pods. */
interface Ledger {
  readonly succeeded: Set<string>;
  /** Those that `status.uncountedTerminatedPods` has ever listed. */
  readonly listed: { readonly succeeded: Set<string>; readonly failed: Set<string> };
}

/** Each pod passes through `uncountedTerminatedPods` into one counter, exactly once. Indexed Jobs count successes by index. */
export function jobCounts(): Invariant {
  const ledgers = new Map<string, Ledger>();
  return (change) => {
    const pod = changeOf(Pod, change)?.object;
    if (pod?.status.phase === 'Succeeded') ledgers.get(controllerOf(pod)?.uid ?? '')?.succeeded.add(pod.metadata.uid);
    const job = changeOf(Job, change)?.object;
    if (job === undefined || job.spec.managedBy !== undefined) return undefined;
    const ledger = ledgers.getOrInsertComputed(job.metadata.uid, () => ({
      succeeded: new Set(),
      listed: { succeeded: new Set(), failed: new Set() },
    }));
    return miscount(job, ledger, 'failed') ?? miscount(job, ledger, 'succeeded');
  };
}

function miscount(job: Job, { listed, succeeded }: Ledger, outcome: 'succeeded' | 'failed'): string | undefined {
  const uncounted = job.status.uncountedTerminatedPods?.[outcome] ?? [];
  for (const uid of uncounted) listed[outcome].add(uid);
  const counted = (job.status[outcome] ?? 0) + uncounted.length;
  const wrong = (pods: number) => `${nameOf(job)} counts ${counted} ${outcome} pods, and there were ${pods}`;
  if (outcome === 'succeeded' && counted > succeeded.size) return wrong(succeeded.size);
  if (outcome === 'succeeded' && job.spec.completionMode === 'Indexed') return undefined;
  const both = uncounted.find((uid) => listed.failed.has(uid) && listed.succeeded.has(uid));
  if (both) return `${nameOf(job)} counts pod ${both} as both failed and succeeded`;
  return counted === listed[outcome].size ? undefined : wrong(listed[outcome].size);
}

/**
 * A terminated pod keeps its finalizer until its Job's status lists it. The controller releases surplus and suspended pods uncounted, and may
 * take a pod that terminated during a fault for such a one.
 */
export function jobPodsListed({ objects, disturbances }: Observed): Invariant {
  return (change) => {
    const pod = releasedPod(change);
    const job = pod && (objects.byUid.get(controllerOf(pod)?.uid ?? '') as Job | undefined);
    if (pod?.status.phase !== 'Succeeded' || job === undefined || isTerminating(job) || isFinished(job))
      return undefined;
    if (job.spec.completionMode === 'Indexed' || job.metadata.generation !== 1 || disturbances.isDisturbed)
      return undefined;
    const { succeeded = [], failed = [] } = job.status.uncountedTerminatedPods ?? {};
    return [...succeeded, ...failed].includes(pod.metadata.uid)
      ? undefined
      : `${nameOf(job)} has not counted ${nameOf(pod)}`;
  };
}

function releasedPod(change: ObjectChange): Pod | undefined {
  const { previous, object } = changeOf(Pod, change) ?? {};
  return previous && object && isTracked(previous) && !isTracked(object) ? object : undefined;
}

export function isTracked({ metadata }: Pod): boolean {
  return metadata.finalizers?.includes('batch.kubernetes.io/job-tracking') === true;
}

export function isFinished({ status }: Job): boolean {
  return status.conditions?.some((one) => /^(Complete|Failed)$/.test(one.type) && one.status === 'True') === true;
}
