import { Node } from '@orrery/api/objects';
import { simulatedRuntimeName } from '@orrery/api/simulation';
import { parseTime } from '@orrery/runtime';
import type { ClusterView } from '../view/cluster-view.ts';

export interface Deadline {
  /** The field that sets it: `activeDeadlineSeconds`. */
  readonly field: string;
  /** Cluster time; `undefined` if unknown. */
  readonly atMs: number | undefined;
  /** It is the run of a Job that took too long, for which an advance can wait. */
  readonly limitsJob?: boolean;
}

/** For `Finding.remark`, if the deadline passed during an advance of the clock. */
export function advanceRemark(view: ClusterView, { field, atMs, limitsJob }: Deadline): string | undefined {
  const advance = view.observations.advances?.find(
    ({ startMs, endMs }) => atMs !== undefined && atMs > startMs && atMs <= endMs,
  );
  if (!advance) return undefined;
  const remark = `the ${field} ran out during an advance of the clock by ${advance.duration}`;
  if (!view.memo(hasRealContainers)) return remark;
  const cure = limitsJob ? ': use "orrery time advance --wait-for-jobs"' : '';
  return `${remark}, while real containers keep real time${cure}`;
}

/** The time so many seconds after a timestamp, if both are known. */
export function secondsAfter(timestamp: string | null | undefined, seconds: number | undefined): number | undefined {
  const startMs = parseTime(timestamp ?? '');
  return startMs === undefined || seconds === undefined ? undefined : startMs + seconds * 1_000;
}

function hasRealContainers(view: ClusterView): boolean {
  return view.list(Node).some(({ status }) => {
    const runtime = status?.nodeInfo?.containerRuntimeVersion;
    return Boolean(runtime) && !runtime?.startsWith(`${simulatedRuntimeName}:`);
  });
}
