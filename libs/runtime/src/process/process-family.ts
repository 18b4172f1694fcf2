import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { ifAlive, threadStates } from './process-stat.ts';

/** In the environment of a process, with a value of its own. Its descendants inherit it, also those that leave its process group. */
export const familyVariable = 'ORRERY_PROCESS_FAMILY';
/** A family that forks faster than it is killed is left after so many rounds. */
const roundsMax = 20;

/** Empty where there is no `/proc`. */
export function familyOf(mark: string): number[] {
  // Not a wrapper that only passes the variable on inside another: it has to stay and reap its child.
  const entry = `\0${familyVariable}=${mark}\0`;
  const pids = ifAlive(() => readdirSync('/proc'))?.filter((name) => /^\d+$/.test(name)) ?? [];
  return pids.filter((pid) => ifAlive(() => `\0${readFileSync(`/proc/${pid}/environ`)}`)?.includes(entry)).map(Number);
}

/** SIGKILL for the process group of `leader`, and for every process with the mark. */
export function killFamily(mark: string, leader?: number): void {
  if (leader !== undefined && process.platform === 'win32') spawnSync('taskkill', ['/pid', String(leader), '/t', '/f']);
  else if (leader !== undefined) ifAlive(() => process.kill(-leader, 'SIGKILL'));
  const killed = new Set<number>();
  for (let round = 0; round < roundsMax; round++) {
    const others = familyOf(mark).filter((pid) => !killed.has(pid));
    if (others.length === 0) return;
    for (const pid of others) {
      killed.add(pid);
      ifAlive(() => process.kill(pid, 'SIGKILL'));
    }
  }
}

/** Does a thread run, or wait for a CPU or the disk? Unlike CPU time, this also holds on a host that is too busy to run it. */
export function isRunnable(pid: number): boolean {
  return /[RD]/.test(threadStates(pid));
}
