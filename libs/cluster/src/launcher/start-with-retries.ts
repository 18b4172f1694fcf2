import type { Host, Milliseconds } from '@orrery/runtime';

const attemptsMax = 5;
const retryDelay: Milliseconds = 2_000;

/** For a step in the start of one of several servers. It may have failed by an election, and the others may need this server for their quorum. */
export async function startWithRetries<T>(
  start: () => Promise<T>,
  { timers, logger }: Pick<Host, 'timers' | 'logger'>,
  signal: AbortSignal,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await start();
    } catch (error) {
      if (attempt === attemptsMax || signal.aborted) throw error;
      logger.warn('start failed, trying again', { error });
      await timers.sleep(retryDelay, signal);
    }
  }
}
