import { SystemTimers } from '@orrery/runtime';
import type { TestCluster } from '@orrery/testing';

type Condition = () => Promise<boolean>;

const virtualSecondsMax = 180;
const realTimeoutMs = 90_000;
const backoffMaxMs = 900;
const timers = new SystemTimers();

/**
 * Polls until `condition` is true, for what no informer reports.
 * Given a test cluster, it advances virtual time by a second per attempt, and an error fails at once.
 * Given a description, it waits in real time, and an error counts as false: a process may be restarting.
 */
export function eventually(clusterOrDescription: TestCluster | string, condition: Condition): Promise<void> {
  return typeof clusterOrDescription === 'string'
    ? inRealTime(clusterOrDescription, condition)
    : inVirtualTime(clusterOrDescription, condition);
}

async function inVirtualTime(cluster: TestCluster, condition: Condition): Promise<void> {
  for (let second = 0; !(await condition()); second += 1) {
    if (second === virtualSecondsMax) throw new Error(`not within ${virtualSecondsMax} virtual seconds: ${condition}`);
    await cluster.time.advance('1s');
  }
}

async function inRealTime(description: string, condition: Condition): Promise<void> {
  const deadline = performance.now() + realTimeoutMs;
  for (;;) {
    let cause: unknown;
    const start = performance.now();
    try {
      if (await condition()) return;
    } catch (error) {
      cause = error;
    }
    if (performance.now() > deadline) throw new Error(`not within ${realTimeoutMs} ms: ${description}`, { cause });
    // An attempt that starts a process would otherwise take the CPU from what it waits for.
    await timers.sleep(100 + Math.min(2 * (performance.now() - start), backoffMaxMs));
  }
}
