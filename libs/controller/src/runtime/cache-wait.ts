import type { ObjectKey } from '@orrery/api/objects';
import { AbortedError, awaited, type Logger, type Milliseconds, type Task, type Timers } from '@orrery/runtime';
import type { Run } from './run.ts';

/** A write whose event has not come by then is waited for no longer: the log is down, or the object's event was merged. */
const defaultTimeout: Milliseconds = 5000;

export interface CacheWait {
  readonly timeout: Milliseconds | undefined;
  readonly timers: Timers;
  readonly stopping: AbortSignal;
  readonly logger: Logger;
  requeue(key: ObjectKey): void;
}

/** Ends when the caches show a run's writes, or at the timeout. Queues its key again if an object that it wrote has gone unseen. */
export function* waitForCaches({ api, key, id }: Run, wait: CacheWait): Task<void> {
  const { timeout = defaultTimeout, timers, stopping, logger } = wait;
  const requeueIfUnseen = (): void => {
    if (api.hasUnseenDeletion && !stopping.aborted) wait.requeue(key);
  };
  const deadline = new AbortController();
  const timer = Number.isFinite(timeout) ? timers.after(timeout, () => deadline.abort()) : undefined;
  try {
    yield* awaited(api.seen(AbortSignal.any([deadline.signal, stopping])));
    requeueIfUnseen();
  } catch (error) {
    if (!(error instanceof AbortedError)) throw error;
    if (stopping.aborted) return;
    logger.warn('cache lags behind own writes', { key: id });
    // It rejects only at the stop.
    api.seen(stopping).then(requeueIfUnseen, () => undefined);
  } finally {
    timer?.cancel();
  }
}
