import { isRecord } from '@orrery/api/objects';
import type { ExperimentResult } from '@orrery/chaos';
import type { History } from '@orrery/history';
import { formatTime, type Milliseconds } from '@orrery/runtime';
import { isResult, type ListedExperiment, wordsOf } from './experiment-views.ts';

/** From a file, so nothing is certain. */
interface RunDetails {
  readonly faults?: unknown;
  readonly probes?: unknown;
  readonly result?: Partial<ExperimentResult>;
}

/** The runs of experiments in the history, oldest first, as of a revision or of the real time. Those of `orrery chaos run` have no object. */
export async function recordedRuns(
  history: Pick<History, 'operations' | 'detailsOf'>,
  { revision = Number.POSITIVE_INFINITY, realNowMs = 0 }: { revision?: number; realNowMs?: Milliseconds },
): Promise<ListedExperiment[]> {
  const runs = (await history.operations()).filter(
    ({ kind, start }) => kind === 'experiment' && start.revision <= revision,
  );
  const counts = new Map<string, number>();
  return runs.map((run) => {
    const {
      id,
      start,
      end,
      user,
      subject: name = '',
      question = '',
      verdict = 'Aborted',
      leaseEndMs = realNowMs,
    } = run;
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    const isAbandoned = end === undefined && leaseEndMs < realNowMs;
    const error = isAbandoned ? 'its process has stopped reporting' : (run.error ?? '');
    const finishedAt = end && end.revision <= revision ? formatTime(end.timeMs) : undefined;
    const row = {
      id,
      name,
      question,
      phase: finishedAt || isAbandoned ? verdict : 'Running',
      reason: error,
      runs: count,
      finishedAt,
    };
    const details = async () => {
      const stored = await history.detailsOf(id);
      const { faults, probes, result: found }: RunDetails = isRecord(stored) ? stored : {};
      const result = finishedAt && isResult(found) ? found : undefined;
      const plan = { faults: linesOf(faults), probes: linesOf(probes), schedule: undefined };
      return { ...row, ...plan, reason: String(result?.reason ?? error), result, run: { user, timeMs: start.timeMs } };
    };
    return { row, time: formatTime(start.timeMs), namespace: run.targets?.[0], details };
  });
}

function linesOf(list: unknown): string[] {
  return Array.isArray(list) ? list.filter(isRecord).map(wordsOf) : [];
}
