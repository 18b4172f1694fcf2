import type { Job, JobStatus, Pod } from '@orrery/api/objects';
import { IndexSet } from './index-set.ts';
import type { JobEnd } from './job-end.ts';
import { indexOf, isFailed, isIndexed, isTracked } from './job-pod.ts';
import { failurePolicyVerdict } from './pod-failure-policy.ts';
import type { PodTally } from './tally-pods.ts';

/** Pods that wait in the status to be counted: more would make it too large, and other Jobs wait. */
const uncountedMax = 500;

export interface CountedPods {
  /** Names the pods that are to be let go, so that whoever goes on after a crash still counts them. */
  readonly status: JobStatus;
  /** To be let go once the status is written. */
  readonly release: readonly Pod[];
  /** More pods have ended than one run counts. */
  readonly isPartial: boolean;
}

/** Writes ended pods into the status: Indexed Jobs note the index that has succeeded, all others the pods' uids. */
export function countPods(job: Job, status: JobStatus, tally: PodTally, end: JobEnd | undefined): CountedPods {
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  const completions = job.spec.completions ?? 0;
  const completedBefore = IndexSet.parse(status.completedIndexes, completions);
  const newIndexes: number[] = [];
  const uncounted = { succeeded: [...succeeded], failed: [...failed] };
  const release: Pod[] = [];
  const waiting = () => newIndexes.length + uncounted.succeeded.length + uncounted.failed.length;
  let isPartial = false;
  for (const pod of isIndexed(job) ? inOrderOfIndex(job, tally.pods) : tally.pods) {
    if (!isTracked(pod) || !mayGo(job, pod, tally, end)) continue;
    isPartial = waiting() >= uncountedMax;
    if (isPartial) break;
    release.push(pod);
    const { uid } = pod.metadata;
    const index = isIndexed(job) ? indexOf(pod, job) : undefined;
    if (pod.status.phase === 'Succeeded' && !failed.includes(uid)) {
      if (index !== undefined && !completedBefore.has(index)) newIndexes.push(index);
      if (!isIndexed(job) && !succeeded.includes(uid)) uncounted.succeeded.push(uid);
    } else if (isFailed(pod, job) || end?.succeeds === false) {
      const isOurs = !isIndexed(job) || index !== undefined;
      const counts = failurePolicyVerdict(job.spec.podFailurePolicy, pod).counts;
      if (isOurs && counts && !failed.includes(uid)) uncounted.failed.push(uid);
    }
  }
  return { status: withCounts(job, status, tally, completedBefore, newIndexes, uncounted), release, isPartial };
}

/** Moves the uids of pods that are gone or let go from the waiting list into the numbers. */
export function settleCounts(job: Job, status: JobStatus, held: ReadonlySet<string>): JobStatus {
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  const waiting = {
    succeeded: succeeded.filter((uid) => held.has(uid)),
    failed: failed.filter((uid) => held.has(uid)),
  };
  const more = succeeded.length - waiting.succeeded.length;
  return {
    ...status,
    succeeded: isIndexed(job) ? status.succeeded : (status.succeeded ?? 0) + more || undefined,
    failed: (status.failed ?? 0) + failed.length - waiting.failed.length || undefined,
    uncountedTerminatedPods: withoutEmpty(waiting),
  };
}

/** A failed pod whose index is tried again stays until the next pod has taken over its number of failures. */
function mayGo(job: Job, pod: Pod, { toReplace }: PodTally, end: JobEnd | undefined): boolean {
  if (job.metadata.deletionTimestamp !== undefined || end !== undefined || pod.status.phase === 'Succeeded')
    return true;
  if (!isFailed(pod, job)) return false;
  const index = indexOf(pod, job);
  return index === undefined || toReplace.get(index)?.metadata.uid !== pod.metadata.uid;
}

function withCounts(
  job: Job,
  status: JobStatus,
  { failedIndexes }: PodTally,
  completedBefore: IndexSet,
  newIndexes: readonly number[],
  uncounted: { succeeded: string[]; failed: string[] },
): JobStatus {
  const uncountedTerminatedPods = withoutEmpty(uncounted);
  if (!isIndexed(job)) return { ...status, uncountedTerminatedPods };
  const completed = completedBefore.union(IndexSet.of(newIndexes));
  return {
    ...status,
    uncountedTerminatedPods,
    succeeded: completed.size || undefined,
    completedIndexes: completed.toString() || undefined,
    failedIndexes: failedIndexes?.toString(),
  };
}

function withoutEmpty({ succeeded, failed }: { succeeded: string[]; failed: string[] }) {
  return { ...(succeeded.length > 0 && { succeeded }), ...(failed.length > 0 && { failed }) };
}

function inOrderOfIndex(job: Job, pods: readonly Pod[]): Pod[] {
  return [...pods].sort((a, b) => (indexOf(a, job) ?? -1) - (indexOf(b, job) ?? -1));
}
