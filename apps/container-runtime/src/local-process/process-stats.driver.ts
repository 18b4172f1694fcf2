import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { type InterfaceCounters, ifAlive, interfaceCounters, processStat } from '@orrery/runtime';

export interface ProcessStats {
  readonly cpuMs: number;
  readonly residentBytes: number;
  /** A debugger is attached. */
  readonly isTraced: boolean;
}

/** Of a process and each of its descendants. None on Windows. */
export async function statsOfTree(pid: number): Promise<ProcessStats[]> {
  return process.platform === 'linux' ? fromProc(String(pid)) : fromPs(pid);
}

export function interfacesOf(pid: number): InterfaceCounters[] {
  return interfaceCounters(read(`${pid}/net/dev`));
}

function fromProc(pid: string): ProcessStats[] {
  const [stat, status] = [processStat(pid), read(`${pid}/status`)];
  if (!stat) return [];
  const threads = ifAlive(() => readdirSync(`/proc/${pid}/task`)) ?? [];
  const children = threads.flatMap((thread) => read(`${pid}/task/${thread}/children`).match(/\d+/g) ?? []);
  const own = {
    cpuMs: (stat.cpuTicks + stat.childrenCpuTicks) * 10,
    residentBytes: Number(/^VmRSS:\s*(\d+)/m.exec(status)?.[1] ?? 0) * 1024,
    isTraced: /^TracerPid:\s*[1-9]/m.test(status),
  };
  return [own, ...children.flatMap(fromProc)];
}

async function fromPs(root: number): Promise<ProcessStats[]> {
  const listing = promisify(execFile)('/bin/ps', ['-A', '-o', 'pid,ppid,rss,time,state']);
  const { stdout } = await listing.catch(() => ({ stdout: '' }));
  const rows = stdout.split('\n').map((line) => line.trim().split(/\s+/));
  const tree = new Set(rows.filter(([pid]) => Number(pid) === root));
  for (const [pid] of tree) for (const row of rows) if (row[1] === pid) tree.add(row);
  return [...tree].map(([, , kilobytes, time = '', state = '']) => ({
    cpuMs: Math.round(time.split(':').reduce((sum, part) => sum * 60 + Number(part), 0) * 1000) || 0,
    residentBytes: Number(kilobytes) * 1024,
    isTraced: state.includes('X'),
  }));
}

function read(path: string): string {
  return ifAlive(() => readFileSync(`/proc/${path}`, 'latin1')) ?? '';
}
