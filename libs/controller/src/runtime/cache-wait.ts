import type { ObjectKey } from '@orrery/api/objects';
import { AbortedError, awaited, type Logger, type Milliseconds, type Task, type Timers } from '@orrery/runtime';
import type { Run } from './run.ts';

/** A longer wait is logged, and then looks this often whether the caches have listed anew. */
const lookInterval: Milliseconds = 5000;

export interface CacheWait {
  readonly timeout: Milliseconds | undefined;
  readonly timers: Timers;
  readonly stopping: AbortSignal;
  readonly logger: Logger;
  requeue(key: ObjectKey): void;
}

/**
 * Ends when the caches show a run's writes or have listed anew, or at the timeout if there is one. Queues its key again if an object that it wrote has
 * gone unseen.
 */
export function* waitForCaches({ api, key, id }: Run, wait: CacheWait): Task<void> {
  const { timeout = Infinity, stopping, logger } = wait;
  const requeueIfUnseen = (): void => {
    if (api.hasUnseenDeletion && !stopping.aborted) wait.requeue(key);
  };
  for (let waited = 0; waited === 0 || waited < timeout; waited += lookInterval) {
    if (!(yield* stillLags(api, Math.min(lookInterval, timeout - waited), wait))) return requeueIfUnseen();
    if (waited === 0) logger.warn('cache lags behind own writes', { key: id });
  }
  // It rejects only at the stop.
  api.seen(stopping).then(requeueIfUnseen, () => undefined);
}

/** False also once the controller or a cache has stopped. */
function* stillLags(api: Run['api'], duration: Milliseconds, { timers, stopping }: CacheWait): Task<boolean> {
  const deadline = new AbortController();
  const timer = timers.after(duration, () => deadline.abort());
  try {
    yield* awaited(api.seen(AbortSignal.any([deadline.signal, stopping])));
    return false;
  } catch (error) {
    if (!(error instanceof AbortedError)) throw error;
    return deadline.signal.aborted && !stopping.aborted;
  } finally {
    timer.cancel();
  }
}
