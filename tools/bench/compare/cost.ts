import { setTimeout as sleep } from 'node:timers/promises';
import { endedChildrenSeconds, processorSeconds, proportionalMegabytes } from '../cluster/process-tree.ts';

/** What one run of a workload took. CPU time is that of all threads and processes of the cluster. */
export interface Cost {
  readonly cpuSeconds: number;
  readonly seconds: number;
  /** PSS at the end. */
  readonly megabytes: number;
}

const idleWindowMs = 300;
const idleShareOfCore = 0.15;
const idleWindowsMax = 20;

/** With that of their children that have exited. */
export const cpuSecondsOf = (processIds: readonly number[]): number =>
  total(processIds, (processId) => processorSeconds(processId) + endedChildrenSeconds(processId));

export const megabytesOf = (processIds: readonly number[]): number => total(processIds, proportionalMegabytes);

/** From idle to idle, so that CPU time includes what `work` has left to do, such as writing Events. */
export async function costIn(processIds: readonly number[], work: () => Promise<unknown>): Promise<Cost> {
  await untilIdle(processIds);
  const [cpuBefore, begun] = [cpuSecondsOf(processIds), performance.now()];
  await work();
  const seconds = (performance.now() - begun) / 1000;
  await untilIdle(processIds);
  return { cpuSeconds: cpuSecondsOf(processIds) - cpuBefore, seconds, megabytes: megabytesOf(processIds) };
}

export async function untilIdle(processIds: readonly number[]): Promise<void> {
  for (let window = 0; window < idleWindowsMax; window++) {
    const before = cpuSecondsOf(processIds);
    await sleep(idleWindowMs);
    if ((cpuSecondsOf(processIds) - before) * 1000 < idleShareOfCore * idleWindowMs) return;
  }
}

/** A process that has exited counts as 0: it has no memory, and its CPU time has gone to its parent. */
function total(processIds: readonly number[], measure: (processId: number) => number): number {
  let sum = 0;
  for (const processId of processIds) {
    try {
      sum += measure(processId);
    } catch (error) {
      if (!['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    }
  }
  return sum;
}
