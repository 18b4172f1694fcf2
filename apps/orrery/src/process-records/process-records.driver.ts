import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Disk } from '@orrery/runtime';

/** A process that the launcher started. `startedAt` tells it from a later process with the same id. */
interface ProcessRecord {
  readonly processId: number;
  /** Clock ticks since boot, from /proc; empty where there is no /proc. */
  readonly startedAt: string;
}

/** After this a process that was asked to end is killed. */
const endTimeoutMs = 10_000;

const file = 'run/processes.json';

/** Which processes belong to the cluster, on disk, so that a launcher that was killed leaves nothing that nobody knows. */
export class ProcessRecords {
  private readonly records = new Map<string, ProcessRecord>();
  /** As `earlierUnits` has read them. */
  private earlier: Readonly<Record<string, ProcessRecord>> = {};
  private writing: Promise<void> = Promise.resolve();

  constructor(private readonly disk: Disk) {}

  /** Notes the process of an instance, or with `undefined` that it has ended. */
  async note(instance: string, processId: number | undefined): Promise<void> {
    if (processId === undefined) this.records.delete(instance);
    else this.records.set(instance, { processId, startedAt: startOf(processId) ?? '' });
    const content = Buffer.from(JSON.stringify(Object.fromEntries(this.records)));
    this.writing = this.writing.then(() => this.disk.writeFile(file, content));
    await this.writing;
  }

  /** Resolves when the process that an earlier launcher noted for an instance has ended, at the latest after `timeoutMs`. */
  async awaitEnd(instance: string, timeoutMs: number): Promise<void> {
    const record = (await this.read())[instance];
    if (record) await untilEnded(record, timeoutMs);
  }

  /** Reads what an earlier launcher has noted, for `processOf`, `end` and `inherit`. Answers the instances. */
  async earlierUnits(): Promise<string[]> {
    this.earlier = await this.read();
    return Object.keys(this.earlier);
  }

  /** The earlier launcher's process of an instance, while it lives. */
  processOf(instance: string): number | undefined {
    const record = this.earlier[instance];
    return record && isAlive(record) ? record.processId : undefined;
  }

  /** Keeps the earlier launcher's notes among ours, so that `orrery down` finds its processes too. */
  async inherit(): Promise<void> {
    await this.earlierUnits();
    for (const [instance, record] of Object.entries(this.earlier)) this.records.set(instance, record);
  }

  /** Ends the earlier launcher's process of an instance, by force where `signal` does not. */
  async end(instance: string, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const record = this.earlier[instance];
    for (const next of [signal, 'SIGKILL']) {
      if (!record || !isAlive(record)) return;
      process.kill(record.processId, next);
      await untilEnded(record, endTimeoutMs);
    }
  }

  /** Kills what an earlier launcher left running and forgets it. Answers the ids of the killed. */
  async endLeftovers(): Promise<number[]> {
    const alive = Object.values(await this.read()).filter(isAlive);
    for (const { processId } of alive) process.kill(processId, 'SIGKILL');
    await this.disk.remove(file);
    return alive.map(({ processId }) => processId);
  }

  private async read(): Promise<Record<string, ProcessRecord>> {
    const content = await this.disk.readFile(file);
    return content ? JSON.parse(Buffer.from(content).toString('utf8')) : {};
  }
}

function isAlive({ processId, startedAt }: ProcessRecord): boolean {
  return startOf(processId) === startedAt;
}

async function untilEnded(record: ProcessRecord, timeoutMs: number): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (isAlive(record) && performance.now() < deadline) await sleep(20);
}

/** Field 22 of /proc/<pid>/stat, counted behind the command's closing bracket; `undefined` for a process that is gone or only waits to be reaped. */
function startOf(processId: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${processId}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    // The first thread is a zombie before the others have ended, and with them the process's hold on its ports.
    return fields[0] === 'Z' && fields[17] === '1' ? undefined : fields[19];
  } catch {
    return undefined;
  }
}
