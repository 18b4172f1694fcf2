import type { Pod } from '@orrery/api/objects';
import { podCondition } from '@orrery/controller';
import { type Milliseconds, parseTime } from '@orrery/runtime';

/** What one pod was measured to use. */
export interface PodMetric {
  /** In thousandths. */
  readonly value: number;
  readonly at: Milliseconds;
  /** How long it was measured before `at`. */
  readonly window: Milliseconds;
}

/** By the pod's name. */
export type PodMetrics = ReadonlyMap<string, PodMetric>;

/** How far the metrics of pods can be relied on. */
export interface PodGroups {
  readonly readyCount: number;
  /** Names of pods that have just begun, whose usage says nothing yet. */
  readonly unready: readonly string[];
  /** Names of pods that run and that no metric speaks of. */
  readonly missing: readonly string[];
  /** Names of pods that are ending. */
  readonly ignored: readonly string[];
}

/** Since its start a pod may use much CPU for this long without being busy. */
const cpuInitializationPeriod: Milliseconds = 300_000;
/** A pod that is not ready since this long after its start has never been ready. */
const initialReadinessDelay: Milliseconds = 30_000;

/** `isCpu`: pods use more of it while they start. */
export function groupPods(pods: readonly Pod[], metrics: PodMetrics, isCpu: boolean, now: Milliseconds): PodGroups {
  const unready: string[] = [];
  const missing: string[] = [];
  const ignored: string[] = [];
  let readyCount = 0;
  for (const pod of pods) {
    const { name, deletionTimestamp } = pod.metadata;
    const metric = metrics.get(name);
    if (deletionTimestamp !== undefined || pod.status.phase === 'Failed') ignored.push(name);
    else if ((pod.status.phase ?? 'Pending') === 'Pending') unready.push(name);
    else if (metric === undefined) missing.push(name);
    else if (isCpu && isStarting(pod, metric, now)) unready.push(name);
    else readyCount += 1;
  }
  return { readyCount, unready, missing, ignored };
}

/** How its usage counts may yet change with time alone. */
export function isInitializing({ status }: Pod, now: Milliseconds): boolean {
  return (parseTime(status.startTime ?? '') ?? 0) + cpuInitializationPeriod > now;
}

function isStarting(pod: Pod, metric: PodMetric, now: Milliseconds): boolean {
  const ready = podCondition(pod, 'Ready');
  const startedAt = parseTime(pod.status.startTime ?? '');
  if (ready === undefined || startedAt === undefined) return true;
  const changedAt = parseTime(ready.lastTransitionTime ?? '') ?? 0;
  if (startedAt + cpuInitializationPeriod > now) {
    return ready.status === 'False' || metric.at < changedAt + metric.window;
  }
  return ready.status === 'False' && startedAt + initialReadinessDelay > changedAt;
}
