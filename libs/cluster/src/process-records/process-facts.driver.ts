import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { processStat } from '@orrery/runtime';

export interface ProcessFacts {
  readonly parent: number;
  /** Program and arguments, with spaces between them. */
  readonly command: string;
  /** Tells it from a later process with the same id. Empty on Windows, where nothing but its existence is known. */
  readonly startedAt: string;
}

/** Node is told of no other process's end than its children's. With `ps` each look costs a process. */
const lookIntervalMs = ['linux', 'win32'].includes(process.platform) ? 200 : 2_000;

/** `undefined` for a process that has ended, also while nobody has collected its exit code. */
export function processFacts(processId: number): ProcessFacts | undefined {
  try {
    if (process.platform === 'win32') return fromSignal(processId);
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
  if (process.ppid > 1) onProcessEnd(process.ppid, terminateSelf).unref();
}

/** Acts as if this process had got SIGTERM. On Windows a real one would kill it without running any listener. */
export function terminateSelf(): void {
  if (!process.emit('SIGTERM', 'SIGTERM')) process.exit(143);
}

/** Windows says more only through PowerShell, which takes most of a second to start. */
function fromSignal(processId: number): ProcessFacts {
  process.kill(processId, 0);
  return { parent: 0, startedAt: '', command: '' };
}

function fromProc(processId: number): ProcessFacts | undefined {
  const stat = processStat(processId);
  // The first thread is a zombie before the others have ended, and with them the process's hold on its ports.
  if (!stat || (stat.state === 'Z' && stat.threads === 1)) return undefined;
  const command = readFileSync(`/proc/${processId}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();
  return { parent: stat.parent, startedAt: String(stat.startTicks), command };
}

function fromPs(processId: number): ProcessFacts | undefined {
  const columns = ['state', 'ppid', 'lstart', 'command'].flatMap((column) => ['-o', `${column}=`]);
  // The start time must read the same after a laptop has changed its time zone.
  const line = execFileSync('/bin/ps', ['-ww', ...columns, '-p', String(processId)], {
    env: { LC_ALL: 'C', TZ: 'UTC0' },
  });
  const [state = 'Z', parent, ...rest] = line.toString().trim().split(/\s+/);
  if (state.startsWith('Z')) return undefined;
  return { parent: Number(parent), startedAt: rest.slice(0, 5).join(' '), command: rest.slice(5).join(' ') };
}
