import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { ProcessFacts } from './caller.ts';

/** Node is told of no other process's end than its children's. Without /proc each look costs a process. */
const lookIntervalMs = process.platform === 'linux' ? 200 : 2_000;

/** `undefined` for a process that has ended, also while nobody has collected its exit code. */
export function processFacts(processId: number): ProcessFacts | undefined {
  try {
    return process.platform === 'linux' ? fromProc(processId) : fromPs(processId);
  } catch {
    return undefined;
  }
}

/** Calls `listener` once, when the process has ended. The returned timer keeps this process alive until then. */
export function onProcessEnd(processId: number, listener: () => void): NodeJS.Timeout {
  const startedAt = processFacts(processId)?.startedAt;
  const timer = setInterval(() => {
    if (startedAt !== undefined && processFacts(processId)?.startedAt === startedAt) return;
    clearInterval(timer);
    listener();
  }, lookIntervalMs);
  return timer;
}

/** Stops this process in good order when its parent ends, so that a killed test leaves no server. */
export function endWithParent(): void {
  if (process.ppid > 1) onProcessEnd(process.ppid, () => process.kill(process.pid, 'SIGTERM')).unref();
}

function fromProc(processId: number): ProcessFacts | undefined {
  const stat = readFileSync(`/proc/${processId}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const command = readFileSync(`/proc/${processId}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();
  return fields[0] === 'Z' ? undefined : { parent: Number(fields[1]), startedAt: fields[19] ?? '', command };
}

function fromPs(processId: number): ProcessFacts | undefined {
  const columns = ['state', 'ppid', 'lstart', 'command'].flatMap((column) => ['-o', `${column}=`]);
  const line = execFileSync('/bin/ps', ['-ww', ...columns, '-p', String(processId)], { env: { LC_ALL: 'C' } });
  const [state = 'Z', parent, ...rest] = line.toString().trim().split(/\s+/);
  if (state.startsWith('Z')) return undefined;
  return { parent: Number(parent), startedAt: rest.slice(0, 5).join(' '), command: rest.slice(5).join(' ') };
}
