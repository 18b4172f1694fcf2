import { type Milliseconds, sleepOrStop } from '@orrery/runtime';
import type { ChaosCluster } from './chaos-cluster.ts';

/** Whether `holds` becomes true before the timeout, and before `signal` aborts. It is called at least once. */
export async function pollUntil(
  { host }: ChaosCluster,
  { timeout, interval, signal }: { timeout: Milliseconds; interval: Milliseconds; signal: AbortSignal },
  holds: () => boolean | Promise<boolean>,
): Promise<boolean> {
  const deadline = host.clock.monotonic() + timeout;
  while (!(await holds())) {
    if (signal.aborted || host.clock.monotonic() >= deadline) return false;
    await sleepOrStop(host.timers, interval, signal);
  }
  return true;
}
