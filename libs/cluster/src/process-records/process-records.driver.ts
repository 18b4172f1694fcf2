import { setTimeout as sleep } from 'node:timers/promises';
import { type Disk, FileDisk } from '@orrery/runtime';
import { directoryIdentity, namesDirectory } from './directory-identity.driver.ts';
import { processFacts } from './process-facts.driver.ts';

/** A process that the launcher started. `startedAt` tells it from a later process with the same id. */
interface ProcessRecord {
  readonly processId: number;
  /** As in `ProcessFacts`. Empty where it is unknown: on Windows, and on macOS in the records of the first release. */
  readonly startedAt: string;
  /** The `directoryIdentity` of its data directory. Earlier releases did not record it. */
  readonly directory?: string | undefined;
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

  constructor(
    private readonly disk: Disk,
    private readonly directory?: string,
  ) {}

  /** The records of a data directory, without those that were copied from another one. */
  static of(root: string): ProcessRecords {
    return new ProcessRecords(new FileDisk(root), directoryIdentity(root));
  }

  /** Notes the process of an instance, or with `undefined` that it has ended. */
  async note(instance: string, processId: number | undefined): Promise<void> {
    if (processId === undefined) this.records.delete(instance);
    else
      this.records.set(instance, {
        processId,
        startedAt: processFacts(processId)?.startedAt ?? '',
        directory: this.directory,
      });
    const content = Buffer.from(JSON.stringify(Object.fromEntries(this.records)));
    const write = () => this.disk.writeFile(file, content);
    this.writing = this.writing.then(write, write);
    await this.writing;
  }

  /** Whether the process that an earlier launcher noted for an instance ends within `timeoutMs`. */
  async awaitEnd(instance: string, timeoutMs: number): Promise<boolean> {
    const record = (await this.read())[instance];
    if (record) await untilEnded(record, timeoutMs);
    return !record || !isAlive(record);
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

  /** Throws `EPERM` where the earlier launcher runs as a user whose processes this one may not signal. */
  async checkPermission(): Promise<void> {
    await this.earlierUnits();
    const processId = this.processOf('launcher');
    if (processId !== undefined && this.earlier.launcher?.startedAt) process.kill(processId, 0);
  }

  /** Keeps the earlier launcher's notes among ours, so that `orrery down` finds its processes too. */
  async inherit(): Promise<void> {
    await this.earlierUnits();
    for (const [instance, record] of Object.entries(this.earlier))
      this.records.set(instance, { ...record, directory: this.directory });
  }

  /** Ends the earlier launcher's process of an instance, by force where `signal` does not. */
  async end(instance: string, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const record = this.earlier[instance];
    for (const next of [signal, 'SIGKILL']) {
      if (!record || !isAlive(record)) return;
      send(record, next);
      await untilEnded(record, endTimeoutMs);
    }
  }

  /** Kills what an earlier launcher left running, and `unrecorded` processes, and forgets it. */
  async endLeftovers(unrecorded: readonly ProcessRecord[] = []): Promise<void> {
    const killed = kill([...unrecorded, ...Object.values(await this.read())]);
    await Promise.all(killed.map((record) => untilEnded(record, endTimeoutMs)));
    await this.disk.remove(file);
  }

  /** Kills the other processes that this launcher has noted, without touching the disk. */
  killNoted(): void {
    kill([...this.records.values()].filter(({ processId }) => processId !== process.pid));
  }

  private async read(): Promise<Record<string, ProcessRecord>> {
    const content = await this.disk.readFile(file);
    const records: Record<string, ProcessRecord> = content ? JSON.parse(Buffer.from(content).toString('utf8')) : {};
    return Object.values(records).some((record) => this.isOfThisDirectory(record)) ? records : {};
  }

  private isOfThisDirectory({ processId, directory }: ProcessRecord): boolean {
    if (this.directory === undefined || directory === this.directory) return true;
    if (directory !== undefined) return false;
    // Windows shows no command lines; no leftovers are killed there.
    return process.platform === 'win32' || namesDirectory(processFacts(processId)?.command ?? '', this.directory);
  }
}

/** Returns the killed. Without a start time, an id may be another program's by now. */
function kill(records: readonly ProcessRecord[]): ProcessRecord[] {
  const alive = records.filter((record) => record.startedAt !== '' && isAlive(record));
  for (const record of alive) send(record, 'SIGKILL');
  return alive;
}

function send({ processId }: ProcessRecord, signal: string): void {
  try {
    process.kill(processId, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

function isAlive({ processId, startedAt }: ProcessRecord): boolean {
  const facts = processFacts(processId);
  return facts !== undefined && (startedAt === '' || facts.startedAt === startedAt);
}

async function untilEnded(record: ProcessRecord, timeoutMs: number): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (isAlive(record) && performance.now() < deadline) await sleep(20);
}
