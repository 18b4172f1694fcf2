import type { Bus, Subjects } from '@orrery/bus';
import { raftv1 } from '@orrery/proto';
import { DivergedError, decodeMessage, LostEntriesError } from '@orrery/raft';
import { AbortedError, type Host, type Logger, sleepOrStop } from '@orrery/runtime';
import { Startup } from '@orrery/service';
import type { FolderOwner, Repair } from '../data-folder/data-format.ts';
import { unlessFull } from '../data-folder/open-data-folder.ts';
import { joins, type StorageConfig } from '../storage-config.ts';
import { WalDamageError } from '../wal/wal-errors.ts';
import {
  cureOfSoleMember,
  divergenceReport,
  repairReport,
  UnrepairableError,
  waitingReport,
} from './damage-reports.ts';
import { RepairRecords } from './repair-records.ts';

export interface MemberRepairParts {
  readonly config: StorageConfig;
  readonly host: Host;
  readonly bus: Bus;
  readonly subjects: Subjects;
  readonly owner: FolderOwner;
  /** Opens the directory and starts the member's parts, calling `mayRun` and `serve` on its way. */
  run(startup: Startup): Promise<void>;
  /** The parts that `run` has started are being stopped, for a repair. */
  onInterrupted(): void;
  /** The member serves requests from now on, or none for the time being. */
  onServing(isServing: boolean): void;
  /** The member has stopped for good. */
  onFailure(error: Error): void;
}

const fullDiskRetryMs = 1_000;

/**
 * Runs a member from one start to its stop, through any damage of its directory (docs/adr/0107). A damaged member changes no file before it hears a
 * leader: without one, its files may be the best that is left. It then begins a new incarnation, and serves again once that has caught up.
 */
export class MemberRepair {
  private readonly records: RepairRecords;
  private readonly logger: Logger;
  private startup = new Startup();
  /** Why the member's parts do not run, or not for long. */
  private outage: string | undefined;
  private repair: Repair | undefined;
  private startServing: (() => Promise<void>) | undefined;

  constructor(private readonly parts: MemberRepairParts) {
    this.records = new RepairRecords(parts.host.disk, parts.owner);
    this.logger = parts.host.logger.child({ member: parts.owner.member });
  }

  /** Resolves when the member serves, or waits for its repair. Throws `UnrepairableError`, and what `run` throws. */
  async start(): Promise<void> {
    try {
      await this.parts.run(this.startup);
    } catch (error) {
      if (!(error instanceof WalDamageError)) throw error;
      await this.mustBeRepairable(error);
      await this.awaitLeader(error);
    }
  }

  stop(): Promise<void> {
    this.outage = undefined;
    this.repair = undefined;
    return this.startup.stop();
  }

  /** Why the member serves nothing; `undefined` if damage is not the reason. */
  problem(hasLeader: boolean): string | undefined {
    return this.outage ?? (this.repair && repairReport(this.repair, hasLeader));
  }

  /** For `run`, once the directory has opened. A member that has diverged stays out until an operator has chosen a history. */
  async mayRun(repair: Repair | undefined): Promise<boolean> {
    const cause = await this.startup.open(
      () => this.records.divergence(),
      () => undefined,
    );
    this.repair = repair;
    this.outage = cause === undefined ? undefined : divergenceReport(cause, this.parts.owner.folder);
    if (this.outage !== undefined) this.logger.error('the member stays out', { reason: this.outage });
    if (this.outage !== undefined || repair !== undefined) this.parts.onServing(false);
    return cause === undefined;
  }

  /** For `run`, as its last step. During a repair, `start` is put off until `caughtUp`. */
  async serve(start: () => Promise<void>): Promise<void> {
    if (this.repair !== undefined) {
      this.startServing = start;
      return;
    }
    await this.startup.run({ start });
    this.parts.onServing(true);
  }

  /** Raft does not repair, or no longer. */
  caughtUp(): void {
    const { startServing, repair } = this;
    if (startServing === undefined) return;
    this.startServing = undefined;
    const start = async (): Promise<void> => {
      await startServing();
      // Otherwise the next start finds the repair finished, and records that.
      await this.records.end().catch(unlessFull);
      this.repair = undefined;
      this.parts.onServing(true);
      this.logger.info('repaired itself from the other members', { cause: repair?.cause, keptIn: repair?.keptIn });
    };
    this.inBackground(this.startup.run({ start }));
  }

  /** Raft has stopped for good. */
  failed(error: Error): void {
    if (error instanceof LostEntriesError) {
      this.begin(error);
      return;
    }
    if (error instanceof DivergedError) {
      this.outage = divergenceReport(error.message, this.parts.owner.folder);
      this.inBackground(this.startup.run({ start: () => this.records.noteDivergence(error.message) }));
    }
    this.parts.onFailure(error);
  }

  private async mustBeRepairable(damage: WalDamageError): Promise<void> {
    const { config, owner } = this.parts;
    const hasPeers = (await this.records.hadPeers(this.logger)) ?? (config.members.length > 1 || joins(config));
    if (!hasPeers) throw new UnrepairableError(damage, cureOfSoleMember(damage, owner.folder));
  }

  private async awaitLeader(damage: WalDamageError): Promise<void> {
    const { bus, subjects, owner } = this.parts;
    const { startup } = this;
    this.outage = waitingReport(damage);
    this.parts.onServing(false);
    this.logger.error('the member stays out', { reason: this.outage });
    const listen = ({ data }: { data: Uint8Array }): void => {
      if (!startup.signal.aborted && decodeMessage(data).type === raftv1.Message_Type.TYPE_HEARTBEAT)
        this.begin(damage);
    };
    await startup
      .open(
        () => bus.subscribe(subjects.raft(owner.member), listen),
        (subscription) => subscription.stop(),
      )
      .catch((error: unknown) => {
        // The first heartbeat can come before the subscription is confirmed.
        if (startup === this.startup) throw error;
      });
  }

  private begin(damage: Error): void {
    const former = this.startup;
    if (former.signal.aborted) return;
    this.startup = new Startup();
    this.startServing = undefined;
    this.outage = `${damage.message}; the repair begins`;
    this.parts.onInterrupted();
    this.parts.onServing(false);
    this.logger.warn('begins to repair itself from the other members', { cause: damage.message });
    this.inBackground(this.restart(former.stop(), damage));
  }

  private async restart(stopped: Promise<void>, damage: Error): Promise<void> {
    const { startup, records, parts } = this;
    await startup.run({ start: () => stopped });
    await this.withSpace(damage, () => startup.run({ start: () => records.begin(damage.message, parts.host.random) }));
    await this.withSpace(damage, () => parts.run(startup));
  }

  private async withSpace(damage: Error, step: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        return await step();
      } catch (error) {
        unlessFull(error);
      }
      this.outage = `${damage.message}; the repair waits, because the disk is full`;
      await sleepOrStop(this.parts.host.timers, fullDiskRetryMs, this.startup.signal);
    }
  }

  private inBackground(work: Promise<void>): void {
    work.catch((reason: unknown) => {
      if (reason instanceof AbortedError) return;
      const error = reason instanceof Error ? reason : new Error(String(reason));
      this.outage = [this.outage, error.message].filter((text) => text !== undefined).join('; ');
      this.logger.error('storage member failed', { error });
      this.parts.onFailure(error);
    });
  }
}
