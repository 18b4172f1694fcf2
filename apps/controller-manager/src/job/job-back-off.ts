import type { Pod } from '@orrery/api/objects';
import { backoffDelay, type Milliseconds } from '@orrery/runtime';
import { earlierFailures, finishedAt } from './job-pod.ts';

const firstPause: Milliseconds = 10_000;
const longestPause: Milliseconds = 600_000;

/** Failures of a Job's pods since one of them last succeeded. */
export interface FailureStreak {
  readonly failures: number;
  readonly lastAt: Milliseconds;
}

export const noFailures: FailureStreak = { failures: 0, lastAt: Number.NEGATIVE_INFINITY };

/** The streak after pods have ended that it does not know yet. */
export function streakAfter(streak: FailureStreak, succeeded: readonly Pod[], failed: readonly Pod[]): FailureStreak {
  const lastSuccess = Math.max(...succeeded.map(finishedAt));
  const failures = failed.map(finishedAt).filter((at) => at > lastSuccess);
  const before = succeeded.length > 0 ? noFailures : streak;
  if (failures.length === 0) return before;
  return { failures: before.failures + failures.length, lastAt: Math.max(...failures) };
}

/** Time until a failed pod may be replaced: 10 s after the first failure, then twice as long each time, at most 10 min. */
export function pauseLeft({ failures, lastAt }: FailureStreak, now: Milliseconds): Milliseconds {
  if (failures === 0) return 0;
  const pause = backoffDelay({ initialMs: firstPause, maxMs: longestPause }, failures - 1);
  return Math.max(0, lastAt + pause - now);
}

/** The same for a pod that takes the place of `replaced` in an index with a limit of its own. */
export function indexPauseLeft(replaced: Pod | undefined, now: Milliseconds): Milliseconds {
  if (replaced === undefined) return 0;
  return pauseLeft({ failures: earlierFailures(replaced).all + 1, lastAt: finishedAt(replaced) }, now);
}
