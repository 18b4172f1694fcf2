import { readdirSync, readFileSync } from 'node:fs';
import { orElse } from '../or-else.ts';

/** From `/proc/PID/stat`; see proc(5). A tick is a hundredth of a second. */
export interface ProcessStat {
  /** One letter, as `ps` shows it. */
  readonly state: string;
  readonly parent: number;
  readonly minorFaults: number;
  readonly majorFaults: number;
  /** In user and kernel mode. */
  readonly cpuTicks: number;
  /** Of the children that it has waited for. */
  readonly childrenCpuTicks: number;
  readonly threads: number;
  /** Since the host's boot. */
  readonly startTicks: number;
}

/** Of a process, or of one of its threads. `undefined` if it has exited, or where there is no `/proc`. */
export function processStat(pid: number | string, thread?: string): ProcessStat | undefined {
  const path = thread === undefined ? `/proc/${pid}/stat` : `/proc/${pid}/task/${thread}/stat`;
  const text = ifAlive(() => readFileSync(path, 'latin1'));
  if (!text) return undefined;
  // The second field, the program's name, may contain blanks and parentheses.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const field = (number: number) => Number(fields[number - 3]);
  return {
    state: fields[0] ?? '',
    parent: field(4),
    minorFaults: field(10),
    majorFaults: field(12),
    cpuTicks: field(14) + field(15),
    childrenCpuTicks: field(16) + field(17),
    threads: field(20),
    startTicks: field(22),
  };
}

/** One letter for each thread, as `ps` shows it. Empty for a process that has exited. */
export function threadStates(pid: number): string {
  const threads = ifAlive(() => readdirSync(`/proc/${pid}/task`)) ?? [];
  return threads.map((thread) => processStat(pid, thread)?.state ?? '').join('');
}

/** `undefined` if the process has exited meanwhile, or is somebody else's. */
export function ifAlive<T>(access: () => T): T | undefined {
  return orElse(access, undefined);
}
