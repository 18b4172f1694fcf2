import { ApiError, codeOf } from '@orrery/api/objects';
import { ApiUnreachableError } from '@orrery/client';
import { type Milliseconds, sleepOrStop } from '@orrery/runtime';
import type { ChaosCluster } from './chaos-cluster.ts';

const pause: Milliseconds = 250;
const patience: Milliseconds = 120_000;

/** Repeats API calls that faults make fail, for two minutes or until `signal` aborts. `work` has to be idempotent. */
export async function patiently<T>({ host }: ChaosCluster, signal: AbortSignal, work: () => Promise<T>): Promise<T> {
  const deadline = host.clock.monotonic() + patience;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (!mayPass(error) || signal.aborted || host.clock.monotonic() > deadline) throw error;
      await sleepOrStop(host.timers, pause, signal);
    }
  }
}

function mayPass(error: unknown): boolean {
  const code = codeOf(error);
  return (
    error instanceof ApiUnreachableError || (error instanceof ApiError && (code >= 500 || code === 409 || code === 429))
  );
}
