/**
 * Measures what each test file costs. A Jest worker reports its own CPU time and that of the children that it has waited for.
 * Daemons, such as the launcher of `orrery up`, outlive their parents, so the runner samples them. Children and daemons count only on Linux.
 */
import { appendFileSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';

/** The file that workers append to. */
const logVariable = 'ORRERY_TEST_COSTS';
const ticksPerSecond = 100;
/** A daemon's last interval is not counted. A sample costs about 5 ms. */
const sampleIntervalMs = 1000;

export interface FileCost {
  readonly cpuSeconds: number;
  /** How many of its tests were left to the long tier. */
  readonly variationCount: number;
}

/** A worker writes one before each file, and one with the cost after it. */
interface LogEntry {
  readonly worker: string;
  readonly path: string;
  readonly cost: FileCost | undefined;
}

/** In a worker, before a test file. The result is called after it. */
export function meterFile(testPath: string): (variationCount: number) => void {
  const log = process.env[logVariable];
  const append = (cost?: FileCost): void => {
    const entry: LogEntry = { worker: String(process.pid), path: relative('.', testPath), cost };
    if (log !== undefined) appendFileSync(log, `${JSON.stringify(entry)}\n`);
  };
  const before = workerSeconds();
  append();
  return (variationCount) => append({ cpuSeconds: workerSeconds() - before, variationCount });
}

function workerSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + (statOf('self')?.childSeconds ?? 0);
}

/** A process whose parent has exited, with the CPU time of all of its descendants. */
interface Daemon {
  readonly pid: string;
  readonly path: string;
  seconds: number;
}

/** In the runner, for one run of Jest. */
export class RunMeter {
  /** Jest's environment must have them. */
  readonly variables: Readonly<Record<string, string>>;
  private readonly log: string;
  private readonly daemons = new Map<string, Daemon>();
  /** Empty for a process that no test file has started. */
  private fileOfProcess = new Map<string, string>();
  private timer: NodeJS.Timeout | undefined;

  constructor(log: string) {
    this.log = log;
    this.variables = { [logVariable]: log };
  }

  start(): void {
    if (existsSync('/proc/self/stat')) this.timer = setInterval(() => this.sample(), sampleIntervalMs).unref();
  }

  /** By the path of the test file. */
  stop(): Map<string, FileCost> {
    clearInterval(this.timer);
    const costs = new Map(this.entries().flatMap(({ path, cost }) => (cost ? [[path, cost] as const] : [])));
    for (const { path, seconds } of this.daemons.values()) {
      const cost = costs.get(path);
      if (cost) costs.set(path, { ...cost, cpuSeconds: cost.cpuSeconds + seconds });
    }
    return costs;
  }

  private sample(): void {
    let fileOfWorker: Map<string, string> | undefined;
    const startedBy = (parent: string): string => {
      fileOfWorker ??= new Map(this.entries().map(({ worker, path }) => [worker, path]));
      return fileOfWorker.get(parent) ?? this.fileOfProcess.get(parent) ?? '';
    };
    // Parents come first, unless process IDs have wrapped around.
    const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
    const known = this.fileOfProcess;
    const daemonOf = new Map<string, Daemon>();
    this.fileOfProcess = new Map();
    for (const pid of pids.sort((one, other) => Number(one) - Number(other))) {
      const stat = known.get(pid) === '' ? undefined : statOf(pid);
      const parent = stat?.parent ?? '';
      const path = known.get(pid) ?? startedBy(parent);
      this.fileOfProcess.set(pid, path);
      if (stat === undefined || path === '') continue;
      const daemon = adoptsOrphans(parent) ? { pid, path, seconds: 0 } : daemonOf.get(parent);
      if (daemon === undefined) continue;
      daemon.seconds += stat.ownSeconds + stat.childSeconds;
      daemonOf.set(pid, daemon);
    }
    // The largest sum: a daemon's children may exit without being counted as its own.
    for (const daemon of daemonOf.values())
      if (daemon.seconds > (this.daemons.get(daemon.pid)?.seconds ?? 0)) this.daemons.set(daemon.pid, daemon);
  }

  private entries(): LogEntry[] {
    const lines = read(this.log).split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line) as LogEntry);
  }
}

/** Init does, and in a login session the user's systemd. */
function adoptsOrphans(pid: string): boolean {
  return pid === '1' || read(`/proc/${pid}/comm`) === 'systemd\n';
}

/** See proc_pid_stat(5). */
function statOf(pid: string): { parent: string; ownSeconds: number; childSeconds: number } | undefined {
  const text = read(`/proc/${pid}/stat`);
  if (text === '') return undefined;
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const [user = 0, system = 0, childUser = 0, childSystem = 0] = fields.slice(11, 15).map(Number);
  return {
    parent: fields[1] ?? '',
    ownSeconds: (user + system) / ticksPerSecond,
    childSeconds: (childUser + childSystem) / ticksPerSecond,
  };
}

/** Empty if the process is gone, or is another user's. */
function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
