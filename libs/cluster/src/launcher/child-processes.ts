import { type Host, type Milliseconds, Reaper, type Timer } from '@orrery/runtime';
import type { ProcessRecords } from '../process-records/process-records.driver.ts';

const retryDelay: Milliseconds = 1_000;

/** The launcher's NATS servers and service processes: recorded for `down` and `upgrade`, and killed if the launcher is. Containers are not among them. */
export class ChildProcesses {
  private readonly reaper = new Reaper();
  private reaperRecorded: Promise<void> | undefined;
  private recordRetry: Timer | undefined;

  constructor(
    private readonly records: ProcessRecords,
    private readonly host: Pick<Host, 'timers' | 'logger'>,
  ) {}

  /** For a process that the launcher before an upgrade has started and recorded. */
  adopt(unit: string, processId: number | undefined): void {
    this.reaper.watch(unit, processId);
  }

  /** After all of them have exited. */
  async stop(): Promise<void> {
    await this.reaper.stop();
    if (this.reaperRecorded) await this.record('reaper', undefined);
    this.recordRetry?.cancel();
  }

  /** Takes each new process, and `undefined` when it has exited. */
  async note(unit: string, processId: number | undefined): Promise<void> {
    this.reaper.watch(unit, processId);
    // An upgrade has to find the reaper, or the services would be killed with this launcher.
    this.reaperRecorded ??= processId === undefined ? undefined : this.record('reaper', this.reaper.processId);
    await Promise.all([this.reaperRecorded, this.record(unit, processId)]);
  }

  /** A full disk must not keep a process from being restarted. The record is written again until there is room. */
  private async record(unit: string, processId: number | undefined): Promise<void> {
    const isRetry = this.recordRetry !== undefined;
    this.recordRetry?.cancel();
    this.recordRetry = undefined;
    await this.records.note(unit, processId).catch((error: unknown) => {
      if (!isRetry) this.host.logger.warn('process not recorded', { unit, processId, error });
      // Each note writes all records.
      this.recordRetry ??= this.host.timers.after(retryDelay, () => void this.record('reaper', this.reaper.processId));
    });
  }
}
